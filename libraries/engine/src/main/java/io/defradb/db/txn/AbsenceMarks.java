package io.defradb.db.txn;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.document.ValueNotation;
import io.defradb.ipld.CborWriter;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes two transactions conflict if each has found no document and creates one that the other
 * might have found. The documents that they have read cannot show this.
 *
 * <p>Searches by the same fields conflict only if their values are equal. Searches by different
 * fields always conflict: each writes a mark for every bit of a hash of its fields, and reads the
 * marks of the opposite bits.
 */
final class AbsenceMarks {
  private AbsenceMarks() {}

  /** Implements {@link io.defradb.db.Transaction#noteAbsent}. */
  static void note(Overlay overlay, CollectionVersion collection, Map<String, Value> values) {
    var mark = new CborWriter(128).text(collection.collectionId());
    var sorted = new TreeMap<>(values);
    sorted.keySet().forEach(mark::text);
    long fields = Overlay.fingerprint(ColumnFamilies.INDEX, mark.toBytes());
    sorted.forEach((name, value) -> {
      var kind = collection.valueKind(collection.field(name).orElseThrow());
      mark.raw(ValueCbor.encode(kind, ValueNotation.normalize(kind, value)));
    });
    overlay.noteRead(ColumnFamilies.INDEX, mark.toBytes());
    overlay.noteWrite(ColumnFamilies.INDEX, mark.toBytes());
    byte[] bitMark = mark.clear().text(collection.collectionId()).integer(0).toBytes();
    int last = bitMark.length - 1;
    for (int i = 0; i < Integer.SIZE; i++) {
      bitMark[last] = (byte) (i << 1 | (fields >>> i & 1));
      overlay.noteWrite(ColumnFamilies.INDEX, bitMark);
      bitMark[last] ^= 1;
      overlay.noteRead(ColumnFamilies.INDEX, bitMark);
    }
  }
}
