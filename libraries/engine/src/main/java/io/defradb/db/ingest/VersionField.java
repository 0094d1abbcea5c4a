package io.defradb.db.ingest;

import io.defradb.db.StoredDocument;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the versions of records and documents as numbers. A time counts in epoch nanoseconds. */
record VersionField(IngestCollection collection, String name) {
  private static final BigInteger NANOS_PER_SECOND = BigInteger.valueOf(1_000_000_000);

  /** Returns the version among a record's values, or throws INVALID_ARGUMENT. */
  BigInteger require(Map<String, Value> values) {
    BigInteger version = isComparable() ? number(values.get(name)) : null;
    if (version == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the version must be an Int or DateTime field outside the key, with a value in every record",
          "Field",
          name);
    }
    return version;
  }

  /** Returns the version in a JSON object; {@code null} if there is no object. */
  @Nullable BigInteger parse(@Nullable Bytes json) {
    return json == null ? null : require(collection.parse(json));
  }

  /** Returns a document's version, or {@code null} if it has none. Throws if it is hidden. */
  @Nullable BigInteger of(StoredDocument document) {
    if (document.isHidden(collection.position(name))) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "not authorized to read the version", "Field", name);
    }
    return ifReadable(document);
  }

  /** Returns a document's version, or {@code null} if it has none that the caller may read. */
  @Nullable BigInteger ifReadable(StoredDocument document) {
    return isComparable() && !document.isHidden(collection.position(name))
        ? number(document.value(collection.position(name)))
        : null;
  }

  /** Returns whether a row may begin with this version. A counted version begins with 0 or 1. */
  boolean mayBeFirst(BigInteger version) {
    return collection.kinds().kindOf(name) == FieldKind.INT
        && version.compareTo(BigInteger.ONE) <= 0;
  }

  private boolean isComparable() {
    FieldKind kind = collection.kinds().kindOf(name);
    return kind == FieldKind.INT || kind == FieldKind.DATE_TIME;
  }

  private static @Nullable BigInteger number(@Nullable Value value) {
    if (value instanceof Value.Text text) {
      Instant time = DateTimes.instant(text.value());
      return BigInteger.valueOf(time.getEpochSecond())
          .multiply(NANOS_PER_SECOND)
          .add(BigInteger.valueOf(time.getNano()));
    }
    return value instanceof Value.Int count ? BigInteger.valueOf(count.value()) : null;
  }
}
