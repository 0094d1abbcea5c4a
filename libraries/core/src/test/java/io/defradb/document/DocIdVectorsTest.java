package io.defradb.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.testing.Vectors;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The cases that need neither relations nor defaults, which other packages add. */
class DocIdVectorsTest {
  private static final Pattern FIELD = Pattern.compile("(\\w+): (\\[?\\w+!?]?)");

  /** The cases that are rejected here, because the reference stores another or an invalid value. */
  private static final Set<String> CHANGED_BY_THE_REFERENCE =
      Set.of(
          "float-061",
          "float-062",
          "float-067",
          "float-076",
          "float-079",
          "float-080",
          "float32-086",
          "float32-089",
          "float32-090",
          "string-108",
          "datetime-121",
          "blob-144",
          "json-160",
          "json-162",
          "dup-172");

  /** The values that are kept here, while the reference rejects or changes them. */
  private static final Map<String, Value> READ_OTHERWISE =
      Map.of(
          "int-031", new Value.Int(1),
          "int-033", new Value.Int(1000),
          "datetime-126", new Value.Text("0001-01-01T00:00:00Z"));

  @Test
  void givenADocumentAsJson_whenDerived_thenBytesDeltasAndDocIdAreTheReferences() {
    int checked = 0;
    for (JsonNode golden : Vectors.cases("docids")) {
      if (!isPlain(golden)) {
        continue;
      }
      checked++;
      FieldKinds kinds = kinds(golden.get("sdl").asText());
      String json = golden.get("doc").asText();
      if (CHANGED_BY_THE_REFERENCE.contains(golden.get("name").asText())) {
        assertThatThrownBy(() -> DocumentJson.parse(json, kinds))
            .as(golden.get("name").asText())
            .isInstanceOf(DefraException.class);
        continue;
      }
      Value other = READ_OTHERWISE.get(golden.get("name").asText());
      if (other != null) {
        Map<String, Value> fields = DocumentJson.parse(json, kinds);
        assertThat(fields.values()).containsExactly(other);
        if (golden.has("docID")) {
          assertThat(DocIds.derive(fields, kinds, golden.get("schemaRoot").asText()).text())
              .isEqualTo(golden.get("docID").asText());
        }
        continue;
      }
      if (golden.has("error")) {
        assertThatThrownBy(() -> DocumentJson.parse(json, kinds))
            .as(golden.get("name").asText())
            .hasMessageStartingWith(golden.get("error").asText());
        continue;
      }
      Map<String, Value> fields = DocumentJson.parse(json, kinds);
      String name = golden.get("name").asText();
      assertThat(HexFormat.of().formatHex(DocIds.documentCbor(fields, kinds, true)))
          .as(name)
          .isEqualTo(golden.get("docCbor").asText());
      String root = golden.get("schemaRoot").asText();
      var recorded = new DocId(golden.get("docID").asText());
      assertThat(DocIds.deriveFormer(fields, kinds, root)).as(name).isEqualTo(recorded);
      assertThat(DocIds.derive(fields, kinds, root).equals(recorded))
          .as(name)
          .isEqualTo(
              fields.keySet().stream()
                  .noneMatch(it -> DocIds.wasAmbiguous(kinds.kindOf(it), fields.get(it))));
      Map<String, String> deltas = new LinkedHashMap<>();
      fields.forEach((field, value) ->
          deltas.put(
              field, HexFormat.of().formatHex(ValueCbor.encode(kinds.kindOf(field), value))));
      Map<String, String> expected = new HashMap<>();
      golden
          .get("fieldDeltas")
          .properties()
          .forEach(delta -> expected.put(delta.getKey(), delta.getValue().asText()));
      assertThat(deltas).as(name).isEqualTo(expected);
    }
    assertThat(checked).isGreaterThan(20);
  }

  private static boolean isPlain(JsonNode golden) {
    String sdl = golden.get("sdl").asText();
    boolean isOneType = sdl.indexOf("type ", 1) < 0 || sdl.contains("@crdt");
    boolean isForeign =
        sdl.contains("@default")
            || sdl.contains("@relation")
            || sdl.contains("@primary")
            || golden.path("error").asText().startsWith("array size mismatch");
    return golden.get("via").asText().equals("json") && isOneType && !isForeign;
  }

  private static FieldKinds kinds(String sdl) {
    Map<String, FieldKind> kinds = new HashMap<>(Map.of("_docID", FieldKind.ID));
    Matcher fields = FIELD.matcher(sdl);
    while (fields.find()) {
      FieldKind kind = FieldKind.bySdl(fields.group(2));
      if (kind != null) {
        kinds.put(fields.group(1), kind);
      }
    }
    return kinds::get;
  }
}
