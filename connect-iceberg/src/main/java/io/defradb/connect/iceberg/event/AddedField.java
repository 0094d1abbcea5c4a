package io.defradb.connect.iceberg.event;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;

/**
 * Extends a document by a field about its event, which then becomes a column like any other field.
 */
final class AddedField {
  private AddedField() {}

  static Struct add(Struct document, String name, Schema type, Object value) {
    SchemaBuilder schema = SchemaBuilder.struct();
    if (document.schema().parameters() != null) {
      schema.parameters(document.schema().parameters());
    }
    document.schema().fields().forEach(field -> schema.field(field.name(), field.schema()));
    var extended = new Struct(schema.field(name, type).build());
    for (Field field : document.schema().fields()) {
      extended.put(field.name(), document.getWithoutDefault(field.name()));
    }
    return extended.put(name, value);
  }
}
