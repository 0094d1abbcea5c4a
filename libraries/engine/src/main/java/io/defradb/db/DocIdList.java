package io.defradb.db;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A memory-efficient, immutable list of document IDs. It stores a canonical DocID in 16 bytes.
 * Thread-safe.
 */
public final class DocIdList extends AbstractList<DocId> implements RandomAccess {
  /** Memory per element, in bytes. */
  public static final int ELEMENT_BYTES = 2 * Long.BYTES;

  /** Two elements for each DocID: the high and the low half of its UUID. */
  private final long[] halves;

  /** DocIDs in non-canonical form, by list index; their halves are zero. */
  private final Map<Integer, DocId> others;

  private DocIdList(long[] halves, Map<Integer, DocId> others) {
    this.halves = halves;
    this.others = others;
  }

  @Override
  public DocId get(int index) {
    DocId other = others.isEmpty() ? null : others.get(index);
    return other == null
        ? DocumentKey.docId(new UUID(halves[2 * index], halves[2 * index + 1]))
        : other;
  }

  @Override
  public int size() {
    return halves.length / 2;
  }

  /** Returns the DocIDs sorted and without duplicates. */
  public List<DocId> sorted() {
    if (!others.isEmpty()) {
      return List.copyOf(new TreeSet<>(this));
    }
    Integer[] order = new Integer[size()];
    Arrays.setAll(order, index -> index);
    Arrays.sort(order, this::compare);
    var sorted = new Builder();
    for (int i = 0; i < order.length; i++) {
      if (i == 0 || compare(order[i - 1], order[i]) != 0) {
        sorted.add(halves[2 * order[i]], halves[2 * order[i] + 1]);
      }
    }
    return sorted.build();
  }

  private int compare(int one, int other) {
    int high = Long.compareUnsigned(halves[2 * one], halves[2 * other]);
    return high != 0 ? high : Long.compareUnsigned(halves[2 * one + 1], halves[2 * other + 1]);
  }

  /** Returns an immutable copy of {@code docIds}. */
  public static List<DocId> copyOf(List<DocId> docIds) {
    return docIds instanceof DocIdList ? docIds : List.copyOf(docIds);
  }

  /** Builds a {@link DocIdList}. Not thread-safe. */
  public static final class Builder {
    private final Map<Integer, DocId> others = new HashMap<>();
    private long[] halves = new long[16];
    private int length;

    public void add(DocId docId) {
      byte[] uuid = DocumentKey.uuid(docId);
      if (uuid == null) {
        others.put(length / 2, docId);
        add(0, 0);
      } else {
        ByteBuffer bytes = ByteBuffer.wrap(uuid);
        add(bytes.getLong(), bytes.getLong());
      }
    }

    private void add(long high, long low) {
      if (length == halves.length) {
        halves = Arrays.copyOf(halves, 2 * length);
      }
      halves[length++] = high;
      halves[length++] = low;
    }

    public DocIdList build() {
      return new DocIdList(Arrays.copyOf(halves, length), Map.copyOf(others));
    }
  }
}
