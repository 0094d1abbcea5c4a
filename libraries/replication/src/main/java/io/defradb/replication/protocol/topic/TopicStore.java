package io.defradb.replication.protocol.topic;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.multiformats.Bytes;
import java.util.Arrays;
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
  COLLECTIONS('c'),
  DOCUMENTS('d');

  private static final byte[] SUBSCRIBED = {1};
  private static final byte[] NEW_ONLY = {2};

  private final char kind;

  TopicStore(char kind) {
    this.kind = kind;
  }

  void put(LocalState local, String id) {
    local.put(Space.SUBSCRIPTION, key(id), SUBSCRIBED.clone());
  }

  void putNewOnly(LocalState local, String id) {
    local.put(Space.SUBSCRIPTION, key(id), NEW_ONLY.clone());
  }

  boolean isNewOnly(LocalState local, String id) {
    return Arrays.equals(local.get(Space.SUBSCRIPTION, key(id)), NEW_ONLY);
  }

  void remove(LocalState local, String id) {
    byte[] key = key(id);
    if (local.get(Space.SUBSCRIPTION, key) != null) {
      local.delete(Space.SUBSCRIPTION, key);
    }
  }

  boolean contains(LocalState local, String id) {
    return local.get(Space.SUBSCRIPTION, key(id)) != null;
  }

  int count(LocalState local) {
    return local.count(Space.SUBSCRIPTION, key(""));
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
    byte[] from = key(after.isEmpty() ? "" : after + '\0');
    return local.list(Space.SUBSCRIPTION, key(""), from, max).stream()
        .map(entry -> Bytes.wrap(entry.key()).toUtf8().substring(1))
        .toList();
  }

  private byte[] key(String id) {
    return Bytes.utf8(kind + id).toArray();
  }
}
