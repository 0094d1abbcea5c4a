package io.defradb.connect.sink.mapping;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Reads the headers that this product's source adds to its records. */
final class SourceHeaders {
  private static final String AFTER = "after.";

  private SourceHeaders() {}

  /** Returns whether the record erases a document. */
  static boolean isErasure(SinkRecord record) {
    return has(record, "defradb.erased");
  }

  /** Returns whether the event can repeat after a switch of hubs. */
  static boolean canRepeat(SinkRecord record) {
    return has(record, "defradb.group");
  }

  /** Returns whether the record is a tombstone that only marks the begin or end of a snapshot. */
  static boolean isSnapshotMarker(SinkRecord record) {
    return has(record, "defradb.snapshot.begin") || has(record, "defradb.snapshot.end");
  }

  /**
   * Returns the header of a marker that ends a complete snapshot; {@code null} for any other
   * record.
   */
  static @Nullable String completeSnapshot(SinkRecord record) {
    String end = text(record, "defradb.snapshot.end");
    return end == null || !end.contains("complete=true") ? null : end;
  }

  /** Returns the fields whose new values the event omits, by the record's names. */
  static List<String> claims(SinkRecord record) {
    String listed = text(record, "defradb.claim");
    return listed == null
        ? List.of()
        : Arrays.stream(listed.split(",", -1))
            .filter(value -> value.startsWith(AFTER))
            .map(value -> value.substring(AFTER.length()))
            .toList();
  }

  /**
   * Returns the position in the source's feed as of which the record shows its document.
   *
   * @param seq the document's last change, which may be long before a snapshot or a grant
   */
  static long asOf(SinkRecord record, long seq) {
    String position = text(record, "defradb.asOf");
    try {
      return position == null ? seq : Long.parseLong(position);
    } catch (NumberFormatException malformed) {
      return seq;
    }
  }

  /** Returns a header as a string; {@code null} if it is missing. */
  static @Nullable String text(SinkRecord record, String name) {
    Header header = record.headers().lastWithName(name);
    if (header == null || header.value() == null) {
      return null;
    }
    return header.value() instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : header.value().toString();
  }

  private static boolean has(SinkRecord record, String name) {
    return record.headers().lastWithName(name) != null;
  }
}
