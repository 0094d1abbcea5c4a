package io.defradb.connect.source.transform;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Gives Kafka Connect transforms uniform access by name to the fields of a record value, whether it
 * is a {@code Struct} or a schemaless {@code Map}.
 */
interface RecordValueAccessor {
  /** Returns a member; {@code null} if it is missing or null. */
  @Nullable Object get(String name);

  /** Returns the members of a value. Throws DataException if it has none. */
  static RecordValueAccessor of(@Nullable Object value) {
    if (value instanceof Struct struct) {
      return name -> struct.schema().field(name) == null ? null : struct.getWithoutDefault(name);
    }
    if (value instanceof Map<?, ?> map) {
      return map::get;
    }
    String type = value == null ? "null" : value.getClass().getSimpleName();
    throw new DataException("a Struct or a Map was expected, not " + type);
  }

  /** Returns whether {@link #of} accepts the value. */
  static boolean isSome(@Nullable Object value) {
    return value instanceof Struct || value instanceof Map<?, ?>;
  }

  default @Nullable RecordValueAccessor part(String name) {
    Object value = get(name);
    return value == null ? null : of(value);
  }

  default String text(String name) {
    return String.valueOf(get(name));
  }

  default List<RecordValueAccessor> parts(String name) {
    List<RecordValueAccessor> parts = new ArrayList<>();
    for (Object item : list(name)) {
      parts.add(of(item));
    }
    return parts;
  }

  default List<String> texts(String name) {
    List<String> texts = new ArrayList<>();
    for (Object item : list(name)) {
      texts.add(String.valueOf(item));
    }
    return texts;
  }

  private List<?> list(String name) {
    if (get(name) instanceof List<?> list) {
      return list;
    }
    throw new DataException("the field " + name + " is not a list");
  }

  /** Returns a member's bytes, which JSON contains in base64. */
  default byte @Nullable [] bytes(String name) {
    Object value = get(name);
    if (value == null || value instanceof byte[]) {
      return (byte[]) value;
    }
    if (value instanceof ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.duplicate().get(bytes);
      return bytes;
    }
    if (value instanceof String text) {
      try {
        return Base64.getDecoder().decode(text);
      } catch (IllegalArgumentException e) {
        throw new DataException("the field " + name + " is not base64", e);
      }
    }
    throw new DataException("the field " + name + " contains no bytes");
  }
}
