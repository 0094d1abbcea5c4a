package io.defradb.connect.consumer;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The tombstone with which a repeated snapshot of the source begins or ends.
 *
 * @param ends false for the marker at the beginning
 */
public record SnapshotMarker(boolean ends, SnapshotCoverage snapshot) {

  /**
   * Returns the marker in the headers of a record, or null if they have none.
   *
   * @param millis the timestamp of the record
   * @throws IllegalArgumentException if the marker cannot be read
   */
  public static @Nullable SnapshotMarker of(Headers headers, long millis) {
    Header end = headers.lastHeader("defradb.snapshot.end");
    Header header = end == null ? headers.lastHeader("defradb.snapshot.begin") : end;
    if (header == null) {
      return null;
    }
    String text = header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8);
    return new SnapshotMarker(end != null, SnapshotCoverage.parse(text, millis));
  }
}
