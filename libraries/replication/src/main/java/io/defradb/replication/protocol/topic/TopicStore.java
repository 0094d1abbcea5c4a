package io.defradb.replication.protocol.topic;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import java.util.List;

/**
 * Persists the IDs of the collections and documents whose commits this node subscribes to from
 * peers, so that the subscriptions survive a restart.
 *
 * <pre>
 * 'c' | collection ID text -> 01, or 02 for new changes only
 * 'd' | DocID text         -> 01
 * </pre>
 */
enum TopicStore {
  COLLECTIONS(RecordKind.SUBSCRIBED_COLLECTION),
  DOCUMENTS(RecordKind.SUBSCRIBED_DOCUMENT);

  private static final Codec<Boolean> IS_NEW_ONLY =
      new Codec<>((it, out) -> out.octet(it ? 2 : 1), in -> in.octet() == 2);

  private final RecordKind kind;

  TopicStore(RecordKind kind) {
    this.kind = kind;
  }

  void put(LocalState local, String id) {
    table().put(local, id, false);
  }

  void putNewOnly(LocalState local, String id) {
    table().put(local, id, true);
  }

  boolean isNewOnly(LocalState local, String id) {
    return table().get(local, id).orElse(false);
  }

  void remove(LocalState local, String id) {
    table().remove(local, id);
  }

  boolean contains(LocalState local, String id) {
    return table().contains(local, id);
  }

  int count(LocalState local) {
    return table().count(local);
  }

  /** Returns the IDs in sorted order. */
  List<String> list(LocalState local) {
    return list(local, "", Integer.MAX_VALUE);
  }

  /**
   * Returns at most {@code max} IDs in sorted order.
   *
   * @param after the ID to continue after; empty: from the beginning
   */
  List<String> list(LocalState local, String after, int max) {
    return table().keys(local, after, max);
  }

  private LocalTable<String, Boolean> table() {
    return LocalTable.of(kind, Codec.UTF8, IS_NEW_ONLY);
  }
}
