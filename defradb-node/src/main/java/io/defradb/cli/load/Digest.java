package io.defradb.cli.load;

import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.file.DiskMap;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** A hash of 128 bits, which stands for the values of a row or for a DocID. */
record Digest(long high, long low) implements DiskMap.Key {
  private static final String DOC_ID_PREFIX = "bae-";

  /** Returns the digest of some fields, with their names. */
  static Digest of(List<String> fields, Function<String, Value> values) {
    var json = new JsonWriter().beginObject();
    fields.forEach(name -> json.name(name).value(values.apply(name)));
    ByteBuffer hash = ByteBuffer.wrap(Sha256.hash(json.endObject().toBytes()));
    return new Digest(hash.getLong(), hash.getLong());
  }

  /** Returns the hash inside a derived DocID. */
  static Digest ofDocId(String docId) {
    UUID hash = UUID.fromString(docId.substring(DOC_ID_PREFIX.length()));
    return new Digest(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }

  /** Returns the DocID that was given to {@link #ofDocId}. */
  String docId() {
    return DOC_ID_PREFIX + new UUID(high, low);
  }
}
