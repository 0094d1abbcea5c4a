package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.crdt.CrdtType;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonMembers;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.json.KindJson;
import java.util.List;
import java.util.Map;

/**
 * Converts the schema of a collection to and from the JSON of the HTTP API. The form is {@code
 * {"Root","VersionID","Name","Fields":[{"Name","Kind","Typ"}]}}.
 */
public final class SchemaJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private SchemaJson() {}

  /** Writes a schema. */
  public static void write(JsonWriter json, Schema schema) {
    TreeText.write(json, tree(schema));
  }

  /** Returns the schema as a tree, which a patch can modify. */
  public static ObjectNode tree(Schema schema) {
    ObjectNode tree = JSON.objectNode();
    tree.put("Root", schema.root());
    tree.put("VersionID", schema.versionId());
    tree.put("Name", schema.name());
    ArrayNode fields = tree.putArray("Fields");
    for (SchemaField field : schema.fields()) {
      ObjectNode entry = fields.addObject();
      entry.put("Name", field.name());
      entry.set("Kind", KindJson.write(field.kind()));
      entry.put("Typ", field.crdt().number());
    }
    return tree;
  }

  /**
   * Parses a schema, possibly a patched one.
   *
   * @throws DefraException INVALID_PATCH for an unknown member or one of the wrong type,
   *     INVALID_SCHEMA for an unknown merge rule
   */
  public static Schema read(JsonNode tree) {
    for (Map.Entry<String, JsonNode> member : tree.properties()) {
      if (Shapes.SCHEMA.member(member.getKey()) == null) {
        throw new DefraException(
            ErrorCode.INVALID_PATCH, "json: unknown field \"" + member.getKey() + "\"");
      }
    }
    JsonMembers schema = Shapes.DECODER.read(tree, Shapes.SCHEMA);
    refuseUnknownCrdts(schema);
    return new Schema(
        schema.text("Root"),
        schema.text("VersionID"),
        schema.text("Name"),
        schema.list("Fields", SchemaJson::field));
  }

  private static void refuseUnknownCrdts(JsonMembers schema) {
    List<String> faults =
        schema.list("Fields", field -> field).stream()
            .filter(field -> CrdtType.byNumber(field.integer("Typ")).isEmpty())
            .map(field ->
                "CRDT type not supported. Name: " + field.text("Name") + ", CRDTType: unknown")
            .toList();
    if (!faults.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, String.join("\n", faults));
    }
  }

  private static SchemaField field(JsonMembers field) {
    return new SchemaField(
        field.text("Name"),
        ProposedKind.read(field.get("Kind"), Shapes.SCHEMA_FIELDS),
        CrdtType.byNumber(field.integer("Typ")).orElse(CrdtType.NONE));
  }
}
