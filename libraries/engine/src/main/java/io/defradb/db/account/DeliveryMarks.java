package io.defradb.db.account;

import io.defradb.db.DeliveryProgress.Undelivered;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers how far this node's commits of one collection were delivered. The marks outlive the
 * replicator that has delivered them, and its filter.
 *
 * @param delivered for each filter as JSON, the log position up to which the commits within it were
 *     delivered
 * @param settledSeq no commit up to this position is pending or withheld
 * @param examination the stored form of the search for withheld commits; may be empty
 */
public record DeliveryMarks(Map<String, Long> delivered, long settledSeq, Bytes examination) {
  /** The filter that selects every document. */
  public static final String UNFILTERED = "{}";

  private static final DeliveryMarks NONE = new DeliveryMarks(Map.of(), 0, Bytes.EMPTY);
  private static final int FILTERS_MAX = 16;
  private static final int REMOVED_AT_ONCE = 1_000;
  private static final LocalTable<String, DeliveryMarks> MARKS =
      LocalTable.of(
          RecordKind.DELIVERY_MARKS,
          Codec.TEXT,
          new Codec<>(DeliveryMarks::encode, DeliveryMarks::decode).after(1));
  private static final GroupedTable<String, String, Long> CONFIRMED =
      GroupedTable.of(RecordKind.CONFIRMED_DOCUMENT, Codec.TEXT, Codec.TEXT, Codec.VARINT);

  public DeliveryMarks {
    delivered = Collections.unmodifiableMap(new TreeMap<>(delivered));
  }

  /** Reads the marks of a collection. */
  public static DeliveryMarks read(LocalState local, String collectionId) {
    return MARKS.get(local, collectionId).orElse(NONE);
  }

  private static DeliveryMarks decode(ByteSource in) {
    Map<String, Long> delivered = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      delivered.put(in.text(), in.varint());
    }
    return new DeliveryMarks(delivered, in.varint(), in.prefixed());
  }

  /** Returns the commits that may be undelivered, for a node whose replication is not running. */
  public static Undelivered undelivered(Transaction snapshot, CollectionVersion collection) {
    DeliveryMarks marks = read(snapshot.local(), collection.collectionId());

    return marks.equals(NONE) || !RecordKind.REPLICATOR.exists(snapshot.local())
        ? Undelivered.NONE
        : new Undelivered(marks.settledSeq, entry -> true);
  }

  /** Stores that a collection has a destination, unless its marks say so already. */
  public static void begin(LocalState local, String collectionId) {
    if (read(local, collectionId).equals(NONE)) {
      NONE.withDelivered(UNFILTERED, 0).write(local, collectionId);
    }
  }

  /** Returns the position up to which all commits were delivered, whatever their values. */
  public long completeSeq() {
    return delivered.getOrDefault(UNFILTERED, 0L);
  }

  /** Adds a mark. The oldest of too many is dropped, so that its commits count as undelivered. */
  public DeliveryMarks withDelivered(String filter, long seq) {
    Map<String, Long> next = new TreeMap<>(delivered);
    next.merge(filter, seq, Math::max);
    long complete = next.getOrDefault(UNFILTERED, 0L);
    next.entrySet().removeIf(it -> !it.getKey().equals(UNFILTERED) && it.getValue() <= complete);
    if (next.size() > FILTERS_MAX) {
      next.entrySet().stream()
          .filter(mark -> !mark.getKey().equals(UNFILTERED))
          .min(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey)
          .ifPresent(next::remove);
    }
    return new DeliveryMarks(next, settledSeq, examination);
  }

  /** Returns the marks after a receiver has turned out to lack the commit at a position. */
  public DeliveryMarks before(long seq) {
    Map<String, Long> next = new TreeMap<>(delivered);
    next.replaceAll((filter, end) -> Math.min(end, seq - 1));
    return new DeliveryMarks(next, Math.min(settledSeq, seq - 1), Bytes.EMPTY);
  }

  /** Stores the marks of a collection. */
  public void write(LocalState local, String collectionId) {
    MARKS.put(local, collectionId, this);
  }

  private void encode(ByteSink out) {
    out.varint(delivered.size());
    delivered.forEach((filter, seq) -> out.text(filter).varint(seq));
    out.varint(settledSeq).prefixed(examination);
  }

  /** Returns the position up to which a receiver has confirmed one document; 0 if none has. */
  public static long confirmedSeq(LocalState local, String collectionId, DocId docId) {
    return CONFIRMED.of(collectionId).get(local, docId.text()).orElse(0L);
  }

  /** Stores that a receiver has a document's commits up to a position, although no mark says so. */
  public static void confirm(LocalState local, String collectionId, DocId docId, long seq) {
    CONFIRMED.of(collectionId).put(local, docId.text(), seq);
  }

  /** Removes some of the confirmations of single documents that these marks cover. */
  public void removeCovered(LocalState local, String collectionId) {
    LocalTable<String, Long> confirmed = CONFIRMED.of(collectionId);
    confirmed.page(local, null, REMOVED_AT_ONCE).entrySet().stream()
        .filter(it -> it.getValue() <= completeSeq())
        .forEach(it -> confirmed.delete(local, it.getKey()));
  }
}
