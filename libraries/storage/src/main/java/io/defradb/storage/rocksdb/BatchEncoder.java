package io.defradb.storage.rocksdb;

import io.defradb.storage.WriteBatch;
import java.util.List;
import java.util.Objects;

/**
 * Serializes a write batch in RocksDB's native binary format, so that writing it takes one JNI call
 * instead of one per entry. This is the format of RocksDB's write-ahead log. A new document has
 * about four entries.
 *
 * <pre>
 * sequence u64le = 0 | entries u32le | entry*
 * entry: 05 column-family key value   put
 *        04 column-family key         delete
 *        0e column-family from to     delete range
 * column-family: varint; key, value, from, to: varint length, bytes
 * </pre>
 *
 * Source: RocksDB, {@code db/write_batch.cc} and {@code db/dbformat.h}, the record types of the
 * write-ahead log, stable since column families exist.
 */
final class BatchEncoder {
  private static final int HEADER_BYTES = 12;
  private static final byte PUT = 0x05;
  private static final byte DELETE = 0x04;
  private static final byte DELETE_RANGE = 0x0e;

  private final byte[] out;
  private int at = HEADER_BYTES;

  private BatchEncoder(int size) {
    this.out = new byte[size];
  }

  /**
   * Encodes the operations. It calculates the size first, because a batch can have many megabytes,
   * which would be copied to trim the array.
   *
   * @param families RocksDB's number of a column family, by our ID; -1: none
   */
  static byte[] encode(List<WriteBatch.Operation> operations, int[] families) {
    int size = HEADER_BYTES;
    for (WriteBatch.Operation operation : operations) {
      int family = families[operation.columnFamily().id()];
      if (family < 0) {
        throw new IllegalArgumentException("unknown column family: " + operation.columnFamily());
      }
      byte[] value = operation.value();
      int keyBytes = prefixedBytes(operation.key());
      int valueBytes = value == null ? 0 : prefixedBytes(value);
      size = Math.addExact(size, 1 + varintBytes(family) + keyBytes + valueBytes);
    }
    var encoder = new BatchEncoder(size);
    encoder.writeCount(operations.size());
    for (WriteBatch.Operation operation : operations) {
      encoder.add(operation, families[operation.columnFamily().id()]);
    }
    return encoder.out;
  }

  private static int prefixedBytes(byte[] bytes) {
    return varintBytes(bytes.length) + bytes.length;
  }

  private static int varintBytes(int value) {
    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(value | 1);
    return (bits + 6) / 7;
  }

  private void add(WriteBatch.Operation operation, int family) {
    out[at++] =
        switch (operation.kind()) {
          case PUT -> PUT;
          case DELETE -> DELETE;
          case DELETE_RANGE -> DELETE_RANGE;
        };
    varint(family);
    bytes(operation.key());
    if (operation.kind() != WriteBatch.Kind.DELETE) {
      bytes(Objects.requireNonNull(operation.value()));
    }
  }

  private void bytes(byte[] bytes) {
    varint(bytes.length);
    System.arraycopy(bytes, 0, out, at, bytes.length);
    at += bytes.length;
  }

  private void varint(int value) {
    int rest = value;
    while (rest >= 0x80) {
      out[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    out[at++] = (byte) rest;
  }

  private void writeCount(int count) {
    for (int i = 0; i < Integer.BYTES; i++) {
      out[Long.BYTES + i] = (byte) (count >>> 8 * i);
    }
  }
}
