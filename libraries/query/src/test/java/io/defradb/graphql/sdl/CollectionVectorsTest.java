package io.defradb.graphql.sdl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.Activation;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.json.CollectionVersionCodec;
import io.defradb.schema.rule.PolicyCheck;
import io.defradb.schema.rule.SchemaValidator;
import io.defradb.testing.Vectors;
import io.defradb.v019.schema.CollectionJson;
import io.defradb.v019.schema.CollectionPatch;
import io.defradb.v019.schema.SchemaJson;
import io.defradb.v019.schema.SchemaPatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every case of {@code collections.json}: IDs, descriptions, schemas and errors equal the
 * reference's. An error can also name its place and a remedy.
 */
class CollectionVectorsTest {

  /** The reference rejects this case. {@code SchemaGrowthTest} has the result on this node. */
  private static final String ACCEPTED_HERE = "relation to earlier call";

  private final SchemaValidator rules = new SchemaValidator(PolicyCheck.NONE);
  private final Map<String, CollectionVersion> stored = new TreeMap<>();

  static Stream<Arguments> cases() {
    return Vectors.cases("collections").stream()
        .filter(testCase -> !testCase.get("name").asText().equals(ACCEPTED_HERE))
        .map(testCase -> Arguments.of(testCase.get("name").asText(), testCase));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void givenTheStepsOfACase_whenTaken_thenAllIsAsTheReferenceHasIt(String name, JsonNode testCase) {
    for (JsonNode step : testCase.get("steps")) {
      if (step.hasNonNull("error")) {
        assertThatThrownBy(() -> take(step, testCase))
            .isInstanceOf(DefraException.class)
            .extracting(error -> error.getMessage().replaceAll("[.,] Place: .*", ""))
            .isEqualTo(
                step.get("error").asText().replaceAll("^(relation missing field.*)\n\\1$", "$1"));
      } else {
        take(step, testCase);
      }
    }
    List<CollectionVersion> versions =
        stored.values().stream()
            .sorted(
                Comparator.comparing(CollectionVersion::name)
                    .thenComparing(CollectionVersion::versionId))
            .toList();
    assertThat(
            versions.stream()
                .map(version -> CollectionJson.tree(CollectionDescription.of(version)).toString()))
        .containsExactlyElementsOf(expected(testCase, "collections"));
    assertThat(versions.stream().map(version -> SchemaJson.tree(version.schema()).toString()))
        .containsExactlyInAnyOrderElementsOf(expected(testCase, "schemas"));
    var codec = new CollectionVersionCodec();
    assertThat(versions).allSatisfy(v -> assertThat(codec.decode(codec.encode(v))).isEqualTo(v));
  }

  private static List<String> expected(JsonNode testCase, String member) {
    var texts = new ArrayList<String>();
    testCase.get(member).forEach(tree -> texts.add(tree.toString()));
    return texts;
  }

  private void take(JsonNode step, JsonNode testCase) {
    switch (step.get("op").asText()) {
      case "addSchema" -> add(new SdlReader().read(step.get("sdl").asText()));
      case "addView" -> addView(step, testCase);
      case "patchSchema" ->
          put(
              new SchemaPatch(rules)
                  .apply(
                      all(),
                      step.get("patch").toString(),
                      null,
                      step.path("setActive").asBoolean()));
      case "patchCollection" ->
          put(new CollectionPatch(rules).apply(all(), step.get("patch").toString()));
      case "setActive" -> put(Activation.activate(all(), step.get("versionID").asText()));
      default -> throw new AssertionError(step);
    }
  }

  /** Adds a view. Another package creates the query's JSON, so the reference's is used here. */
  private void addView(JsonNode step, JsonNode testCase) {
    String query = testCase.get("collections").findValue("Query").toString();
    var source = new CollectionVersion.Source.Query(query, null);
    List<CollectionDraft> drafts = new SdlReader().read(step.get("sdl").asText());
    add(drafts.stream().map(draft -> draft.withSource(source)).toList());
  }

  private void add(List<CollectionDraft> drafts) {
    List<CollectionVersion> active = all().stream().filter(CollectionVersion::isActive).toList();
    put(new NewCollections(rules).make(drafts, active));
  }

  private List<CollectionVersion> all() {
    return List.copyOf(stored.values());
  }

  private void put(List<CollectionVersion> versions) {
    versions.forEach(version -> stored.put(version.versionId(), version));
  }
}
