package io.defradb.db.ingest;

import static io.defradb.db.ingest.SourceEntries.SEPARATOR;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * The last delete of a row that has a version.
 *
 * @param version the row's last version
 * @param position the delete's position in the source's log; 0 if unknown
 * @param hadDocument false if the delete has arrived before every other record of its row
 * @param partition the topic and partition of the delete's record; empty if it had none
 * @param offset the offset of that record
 */
record DeletedRow(
    BigInteger version, long position, boolean hadDocument, String partition, long offset) {

  /** Parses the result of {@link #text}; {@code null} for an empty string. */
  static @Nullable DeletedRow parse(String text) {
    if (text.isEmpty()) {
      return null;
    }
    String[] parts = text.split(SEPARATOR, 5);
    return new DeletedRow(
        new BigInteger(parts[0]),
        Long.parseLong(parts[1]),
        Boolean.parseBoolean(parts[2]),
        parts[4],
        Long.parseLong(parts[3]));
  }

  /** Returns this delete with the greater version and position of both. */
  DeletedRow including(@Nullable DeletedRow other) {
    return other == null
        ? this
        : new DeletedRow(
            version.max(other.version),
            Math.max(position, other.position),
            hadDocument || other.hadDocument,
            partition,
            offset);
  }

  String text() {
    return String.join(
        SEPARATOR,
        version.toString(),
        Long.toString(position),
        Boolean.toString(hadDocument),
        Long.toString(offset),
        partition);
  }
}
