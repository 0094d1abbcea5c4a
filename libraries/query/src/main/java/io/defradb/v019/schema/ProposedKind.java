package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.FieldKind;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonPlace;
import io.defradb.schema.SchemaFieldKind;

/**
 * Parses the data type ({@code Kind}) that a JSON Patch on a collection's schema gives to a field.
 * The type is a number, an object, an SDL name, {@code Self} or the name of a type.
 */
final class ProposedKind {
  private ProposedKind() {}

  /**
   * Parses a kind. An invalid number becomes {@code Unknown}; a missing kind counts as the number
   * 0.
   *
   * @param fields the place of the fields, for error messages
   */
  static SchemaFieldKind read(JsonNode tree, JsonPlace fields) {
    if (tree.isObject()) {
      JsonMembers members = Shapes.DECODER.read(tree, Shapes.KIND);
      String root = members.text("Root");
      boolean isArray = members.flag("Array");
      if (root.isEmpty() && tree.path("Name").isTextual()) {
        return new SchemaFieldKind.Named(tree.get("Name").textValue(), isArray);
      }
      return root.isEmpty()
          ? new SchemaFieldKind.SelfRef(members.text("RelativeID"), isArray)
          : new SchemaFieldKind.CollectionRef(root, isArray);
    }
    if (tree.isTextual()) {
      return named(tree.textValue());
    }
    Shapes.DECODER.check(tree, Shapes.KIND_NUMBER, fields);
    FieldKind kind = tree.isNumber() ? FieldKind.byNumber(tree.intValue()) : null;
    return kind == null
        ? new SchemaFieldKind.Unknown(tree.asInt())
        : new SchemaFieldKind.Scalar(kind);
  }

  private static SchemaFieldKind named(String text) {
    FieldKind kind = FieldKind.bySdl(text);
    if (kind != null) {
      return new SchemaFieldKind.Scalar(kind);
    }
    boolean isArray = text.length() >= 2 && text.startsWith("[") && text.endsWith("]");
    String name = isArray ? text.substring(1, text.length() - 1) : text;
    return name.equals("Self")
        ? new SchemaFieldKind.SelfRef("", isArray)
        : new SchemaFieldKind.Named(name, isArray);
  }
}
