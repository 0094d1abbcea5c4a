package io.defradb.db.keys;

import io.defradb.crdt.DocumentStatus;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads single field values and the latest commits (heads) directly from the stored bytes of a
 * document, without decoding the rest. The bytes are an encoded {@link DocumentRecord}. Not
 * thread-safe.
 */
public final class RecordView {
  private static final int ABSENT = -1;
  private static final int[] NONE = {};

  private final byte[] record;
  private int[] starts = NONE;
  private int[] lengths = NONE;
  private int schemaVersion;
  private int headsAt;
  private boolean isRead;

  public RecordView(byte[] record) {
    this.record = record;
  }

  public boolean isDeleted() {
    return isDeleted(record);
  }

  public static boolean isDeleted(byte[] record) {
    return record[DocumentRecord.STATUS_AT] == DocumentStatus.DELETED.ordinal();
  }

  public int schemaVersion() {
    read();
    return schemaVersion;
  }

  public byte[] array() {
    return record;
  }

  /** Returns where the field's value begins in {@link #array}, or -1 if it is not set. */
  public int start(int number) {
    read();
    return number < starts.length ? starts[number] : ABSENT;
  }

  public int length(int number) {
    return lengths[number];
  }

  public Bytes value(int number) {
    int start = start(number);
    return start == ABSENT
        ? ValueCbor.NULL
        : Bytes.wrap(Arrays.copyOfRange(record, start, start + lengths[number]));
  }

  /** Returns the heads of the composite chain, in stored order. */
  public List<Cid> heads() {
    read();
    var in = new Varints.In(record, headsAt);
    int count = in.small();
    if (count == 1) {
      return List.of(head(in));
    }
    List<Cid> heads = new ArrayList<>(Math.min(count, 16));
    for (int i = 0; i < count; i++) {
      heads.add(head(in));
    }
    return heads;
  }

  private static Cid head(Varints.In in) {
    Bytes digest = Bytes.wrap(in.bytes(Cid.DIGEST_BYTES));
    in.varint(); // its height
    return new Cid(Cid.DAG_CBOR, digest);
  }

  private void read() {
    if (isRead) {
      return;
    }
    isRead = true;
    var in = new Varints.In(record, DocumentRecord.VARIABLE_AT);
    schemaVersion = in.small();
    int count = in.small();
    starts = new int[Math.min(count, record.length) + 4];
    lengths = new int[starts.length];
    Arrays.fill(starts, ABSENT);
    for (int i = 0; i < count; i++) {
      int number = in.small();
      in.varint();
      int length = in.small();
      if (number >= starts.length) {
        int before = starts.length;
        starts = Arrays.copyOf(starts, number + 4);
        lengths = Arrays.copyOf(lengths, number + 4);
        Arrays.fill(starts, before, starts.length, ABSENT);
      }
      starts[number] = in.skip(length);
      lengths[number] = length;
    }
    headsAt = in.at();
  }
}
