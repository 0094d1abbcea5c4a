package io.defradb.connect.source.record;

import io.defradb.connect.origin.ContentDigest;
import io.defradb.connect.origin.RecordOrigin;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/** Writes the {@link RecordOrigin} with which a sink on the same collection ends a loop. */
public final class OriginHeader {
  private static final ContentDigest DIGEST = new ContentDigest(OriginHeader::fields);

  private OriginHeader() {}

  /** Returns the digest of a record's content. */
  static String digest(@Nullable Object key, @Nullable Object value) {
    return DIGEST.of(key, value);
  }

  /** Adjusts the header, if there is one, to the content that a transform has given a record. */
  public static void update(Headers headers, @Nullable Object key, @Nullable Object value) {
    Header header = headers.lastWithName(RecordOrigin.HEADER);
    RecordOrigin origin =
        header != null && header.value() instanceof String text ? RecordOrigin.parse(text) : null;
    if (origin != null) {
      headers.remove(RecordOrigin.HEADER);
      headers.addString(RecordOrigin.HEADER, origin.withDigest(digest(key, value)).text());
    }
  }

  private static @Nullable Map<String, ?> fields(Object value) {
    if (!(value instanceof Struct struct)) {
      return null;
    }
    Map<String, Object> fields = new HashMap<>();
    for (Field field : struct.schema().fields()) {
      Object item = struct.getWithoutDefault(field.name());
      if (item != null) {
        fields.put(field.name(), item);
      }
    }
    return fields;
  }
}
