package io.defradb.fleet.signed;

import io.defradb.multiformats.Bytes;
import java.util.function.Function;

/**
 * A decoded record together with its signed form, which members pass on unchanged.
 *
 * @param fingerprint a short hash of the payload
 */
public record Signed<T>(T value, SignedRecord record, Bytes fingerprint) {
  /** Decodes a record without checking its signature. */
  public static <T> Signed<T> decode(SignedRecord record, Function<Bytes, T> decoder) {
    return new Signed<>(
        decoder.apply(record.payload()), record, SignedRecord.fingerprint(record.payload()));
  }
}
