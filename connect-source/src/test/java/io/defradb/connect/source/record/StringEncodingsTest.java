package io.defradb.connect.source.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.document.FieldKind;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StringEncodingsTest {
  private static final CollectionDescription USER =
      new CollectionDescription(
          "User",
          "v1",
          1,
          new TreeMap<>(Map.of("mail", FieldKind.STRING, "photo", FieldKind.BLOB)));

  @Test
  void givenMasksOrBase64_whenTheRowsSchemaIsMade_thenItListsThem() {
    assertThat(listed(Map.of())).isEqualTo("none");
    assertThat(listed(Map.of("binary.handling.mode", "base64", "column.mask.with.8.chars", "mail")))
        .isEqualTo("mail=asterisks:8,photo=base64");
    assertThat(
            listed(
                Map.of(
                    "binary.handling.mode",
                    "base64-url-safe",
                    "column.truncate.to.3.chars",
                    "mail")))
        .isEqualTo("mail=truncated:3,photo=base64-url-safe");
  }

  @Test
  void givenAnotherSalt_whenTheRowsSchemaIsMade_thenItListsAnotherEncoding() {
    String hash = "column.mask.hash.v2.SHA-256";

    assertThat(listed(Map.of(hash, "mail", "column.mask.hash.salt", "one")))
        .matches("mail=hash:\\p{XDigit}{4}")
        .isNotEqualTo(listed(Map.of(hash, "mail", "column.mask.hash.salt", "two")));
  }

  private static String listed(Map<String, String> settings) {
    Map<String, String> given = new HashMap<>(Map.of("name", "s", "topic.prefix", "p"));
    given.putAll(settings);
    return EventSchemas.of("p.User", SourceSettings.of(given).eventFormat(), USER)
        .row()
        .parameters()
        .get("defradb.encodings");
  }
}
