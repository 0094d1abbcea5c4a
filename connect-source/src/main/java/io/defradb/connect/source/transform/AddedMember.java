package io.defradb.connect.source.transform;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A metadata field of a change event's envelope that a Kafka Connect transform copies to the output
 * record's value or headers. It is configured in the syntax of Debezium's settings: {@code op},
 * {@code source.seq}, or {@code table} for a member of the source; {@code op:NAME} sets another
 * name.
 *
 * @param name name with its prefix
 */
record AddedMember(List<String> path, String name) {
  private static final String SOURCE = "source";

  AddedMember {
    path = List.copyOf(path);
  }

  static List<AddedMember> parse(String key, List<String> texts, String prefix) {
    List<AddedMember> members = new ArrayList<>();
    for (String text : texts) {
      if (text.isBlank()) { // after a trailing comma
        continue;
      }
      String[] parts = text.strip().split(":", -1);
      if (parts.length > 2 || parts[0].isEmpty() || parts[parts.length - 1].isEmpty()) {
        throw new ConfigException(key, text, "must be field, or field:name");
      }
      String name = parts.length == 2 ? parts[1] : parts[0].replace('.', '_');
      members.add(new AddedMember(List.of(parts[0].split("\\.")), prefix + name));
    }
    return members;
  }

  @Nullable Object of(RecordValueAccessor envelope) {
    Object value = at(envelope);
    return value == null && path.size() == 1 ? at(envelope.part(SOURCE)) : value;
  }

  private @Nullable Object at(@Nullable RecordValueAccessor members) {
    RecordValueAccessor at = members;
    for (String step : path.subList(0, path.size() - 1)) {
      at = at == null ? null : at.part(step);
    }
    return at == null ? null : at.get(path.get(path.size() - 1));
  }

  /**
   * Returns the member's schema; for a member that the envelope lacks, an optional string, which is
   * always null.
   */
  Schema schema(Schema envelope) {
    Schema found = schemaAt(envelope);
    Field source = envelope.field(SOURCE);
    if (found == null && path.size() == 1 && source != null) {
      found = schemaAt(source.schema());
    }
    return found == null ? Schema.OPTIONAL_STRING_SCHEMA : optional(found);
  }

  private @Nullable Schema schemaAt(Schema members) {
    Schema at = members;
    for (String step : path) {
      Field field = at.type() == Schema.Type.STRUCT ? at.field(step) : null;
      if (field == null) {
        return null;
      }
      at = field.schema();
    }
    return at;
  }

  private static Schema optional(Schema schema) {
    if (schema.isOptional() || !schema.type().isPrimitive()) {
      return schema;
    }
    return new SchemaBuilder(schema.type()).name(schema.name()).optional().build();
  }
}
