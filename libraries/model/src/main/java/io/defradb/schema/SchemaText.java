package io.defradb.schema;

import java.util.List;

/**
 * Serializes a collection's schema to the canonical JSON text whose hash is the schema's version
 * ID. Keys have a fixed order; there are no spaces.
 */
public final class SchemaText {
  private SchemaText() {}

  /** Returns the text of one schema, an object. */
  public static String of(Schema schema) {
    var text = new StringBuilder();
    append(text, schema);
    return text.toString();
  }

  /**
   * Returns the text of schemas that refer to each other, an array.
   *
   * @param schemas the schemas, sorted by name
   */
  public static String ofSet(List<Schema> schemas) {
    var text = new StringBuilder("[");
    for (int i = 0; i < schemas.size(); i++) {
      if (i > 0) {
        text.append(',');
      }
      append(text, schemas.get(i));
    }
    return text.append(']').toString();
  }

  private static void append(StringBuilder text, Schema schema) {
    text.append("{\"Root\":");
    quote(text, schema.root());
    text.append(",\"VersionID\":");
    quote(text, schema.versionId());
    text.append(",\"Name\":");
    quote(text, schema.name());
    text.append(",\"Fields\":[");
    boolean isFirst = true;
    for (SchemaField field : schema.fields()) {
      if (!isFirst) {
        text.append(',');
      }
      isFirst = false;
      text.append("{\"Name\":");
      quote(text, field.name());
      text.append(",\"Kind\":");
      append(text, field.kind());
      text.append(",\"Typ\":").append(field.crdt().number()).append('}');
    }
    text.append("]}");
  }

  private static void append(StringBuilder text, SchemaFieldKind kind) {
    switch (kind) {
      case SchemaFieldKind.Scalar scalar -> text.append(scalar.kind().number());
      case SchemaFieldKind.Unknown(int number) -> text.append(number);
      case SchemaFieldKind.Named(String name, boolean isArray) -> {
        quote(text.append("{\"Name\":"), name);
        text.append(",\"Array\":").append(isArray).append('}');
      }
      case SchemaFieldKind.CollectionRef(String root, boolean isArray) -> {
        quote(text.append("{\"Array\":").append(isArray).append(",\"Root\":"), root);
        text.append('}');
      }
      case SchemaFieldKind.SelfRef(String relativeId, boolean isArray) -> {
        quote(text.append("{\"RelativeID\":"), relativeId);
        text.append(",\"Array\":").append(isArray).append('}');
      }
    }
  }

  /**
   * Escapes a string as in JSON that is embedded in HTML, like the Go node. Valid names need no
   * escapes, but proposed ones may.
   */
  private static void quote(StringBuilder text, String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        case '\b' -> text.append("\\b");
        case '\f' -> text.append("\\f");
        default -> {
          if (c < 0x20 || c == '<' || c == '>' || c == '&' || c == '\u2028' || c == '\u2029') {
            text.append(String.format("\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }
}
