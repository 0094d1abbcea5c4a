package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.json.MemberCheck;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.CollectionChange;
import io.defradb.schema.rule.SchemaValidator;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies a JSON Patch (RFC 6902) to the settings of collection versions, such as which one is
 * active, and returns the validated versions to store. Safe for use by many threads.
 */
public final class CollectionPatch {
  private final CollectionChange change;

  public CollectionPatch(SchemaValidator rules) {
    this.change = new CollectionChange(rules);
  }

  /**
   * Applies a patch.
   *
   * @param versions all versions, active and inactive; those known only from a migration cannot be
   *     patched
   * @param patchText JSON Patch text for {@code {"<version ID>": <description>}}
   * @return the versions to store
   * @throws io.defradb.error.DefraException INVALID_PATCH, INVALID_SCHEMA
   */
  public List<CollectionVersion> apply(List<CollectionVersion> versions, String patchText) {
    JsonPatch patch = JsonPatch.parse(patchText);
    List<CollectionVersion> all =
        versions.stream().filter(version -> !version.isAwaited()).toList();
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    all.stream()
        .sorted(Comparator.comparing(CollectionVersion::versionId))
        .forEach(version ->
            document.set(
                version.versionId(), CollectionJson.tree(CollectionDescription.of(version))));
    // Read both sides from JSON, so that they differ only where the patch changed something.
    Map<String, CollectionDescription> before = read(document);
    JsonNode patched = patch.apply(document);
    if (!patched.isObject()) {
      throw JsonPatch.wrongType(patched, "map[string]client.CollectionVersion");
    }
    return change.apply(all, before, read(patched));
  }

  private static Map<String, CollectionDescription> read(JsonNode document) {
    Map<String, CollectionDescription> descriptions = new LinkedHashMap<>();
    document
        .properties()
        .forEach(member -> {
          descriptions.put(member.getKey(), CollectionJson.read(member.getValue()));
          MemberCheck.require(member.getValue(), Shapes.COLLECTION);
        });
    return descriptions;
  }
}
