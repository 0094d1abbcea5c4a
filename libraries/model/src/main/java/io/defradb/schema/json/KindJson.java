package io.defradb.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.document.FieldKind;
import io.defradb.schema.SchemaFieldKind;

/**
 * Converts the data type of a schema field (scalar, array or relation) to and from JSON.
 * Descriptions, hashed texts and the catalog share this form: a number, {@code {"Name","Array"}},
 * {@code {"Array","Root"}} or {@code {"RelativeID", "Array"}}.
 */
public final class KindJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private KindJson() {}

  public static JsonNode write(SchemaFieldKind kind) {
    return switch (kind) {
      case SchemaFieldKind.Scalar scalar -> JSON.numberNode(scalar.kind().number());
      case SchemaFieldKind.Unknown(int number) -> JSON.numberNode(number);
      case SchemaFieldKind.Named(String name, boolean isArray) ->
          JSON.objectNode().put("Name", name).put("Array", isArray);
      case SchemaFieldKind.CollectionRef(String root, boolean isArray) ->
          JSON.objectNode().put("Array", isArray).put("Root", root);
      case SchemaFieldKind.SelfRef(String relativeId, boolean isArray) ->
          JSON.objectNode().put("RelativeID", relativeId).put("Array", isArray);
    };
  }

  /** Parses the output of {@link #write}; throws CORRUPT for anything else. */
  static SchemaFieldKind read(JsonNode tree) {
    if (tree.isInt()) {
      FieldKind kind = FieldKind.byNumber(tree.intValue());
      if (kind == null) {
        throw CollectionVersionCodec.damaged();
      }
      return new SchemaFieldKind.Scalar(kind);
    }
    boolean isArray = tree.path("Array").asBoolean();
    if (tree.has("Name")) {
      return new SchemaFieldKind.Named(tree.get("Name").asText(), isArray);
    }
    if (tree.has("Root")) {
      return new SchemaFieldKind.CollectionRef(tree.get("Root").asText(), isArray);
    }
    if (tree.has("RelativeID")) {
      return new SchemaFieldKind.SelfRef(tree.get("RelativeID").asText(), isArray);
    }
    throw CollectionVersionCodec.damaged();
  }
}
