package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.Schema;
import io.defradb.schema.change.SchemaChange;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies a JSON Patch (RFC 6902) to the schemas of the active collections and returns the
 * resulting collection versions to store. Safe for use by many threads.
 */
public final class SchemaPatch {
  private static final Set<String> FIELD_PROPERTIES = Set.of("name", "kind", "typ");

  private final SchemaChange change;

  public SchemaPatch(SchemaValidator rules) {
    this.change = new SchemaChange(rules);
  }

  /**
   * Applies a patch.
   *
   * @param all all versions, active and inactive
   * @param patch JSON Patch text for {@code {"<name>": <schema>}}
   * @param migrationJson a lens for the types that get new stored fields; null for none
   * @param isMadeActive whether the new versions replace the active ones
   * @return the versions to store
   * @throws io.defradb.error.DefraException INVALID_PATCH, INVALID_SCHEMA
   */
  public List<CollectionVersion> apply(
      List<CollectionVersion> all,
      String patch,
      @Nullable String migrationJson,
      boolean isMadeActive) {
    return change.apply(all, propose(all, patch), migrationJson, isMadeActive);
  }

  private static List<Schema> propose(List<CollectionVersion> all, String patchText) {
    Map<String, Schema> existing = new TreeMap<>();
    all.stream()
        .filter(CollectionVersion::isActive)
        .forEach(version -> existing.put(version.schema().name(), version.schema()));
    JsonPatch patch = JsonPatch.parse(patchText);
    if (patch.operations().isEmpty()) {
      throw JsonPatch.fault("the patch is empty, give at least one operation");
    }
    new FieldNames(existing).resolve(patch);
    ObjectNode tree = JsonNodeFactory.instance.objectNode();
    existing.forEach((name, schema) -> tree.set(name, SchemaJson.tree(schema)));
    JsonNode patched = patch.apply(tree);
    if (!patched.isObject()) {
      throw JsonPatch.wrongType(patched, "map[string]client.SchemaDescription");
    }
    var proposed = new ArrayList<Schema>();
    patched.forEach(schema -> proposed.add(SchemaJson.read(schema)));
    patched.forEach(schema -> schema.path("Fields").forEach(SchemaPatch::requireKnownProperties));
    return proposed;
  }

  /**
   * Rejects a property such as {@code DefaultValue} or {@code Size}, which would have no effect.
   */
  private static void requireKnownProperties(JsonNode field) {
    for (Map.Entry<String, JsonNode> property : field.properties()) {
      if (!FIELD_PROPERTIES.contains(property.getKey().toLowerCase(Locale.ROOT))) {
        throw new DefraException(
            ErrorCode.INVALID_PATCH,
            "a patch can give a field only Name, Kind and Typ",
            "Field",
            field.path("Name").asText(),
            "Property",
            property.getKey());
      }
    }
  }
}
