package io.defradb.db.account;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stores the conflicts of this database's own writes until the application has seen them. It has
 * their commits, and no values. Collections are given by their short IDs.
 */
public record UnseenConflicts(LocalState local) {
  private static final LocalValue<Boolean> ENABLED =
      LocalValue.of(RecordKind.CONFLICT_SWITCH, Codec.EMPTY.after(1));
  private static final GroupedTable<Integer, DocId, List<Pair>> CONFLICTS =
      GroupedTable.byCollection(
          RecordKind.UNSEEN_CONFLICT,
          Codec.DOC_ID,
          new Codec<Pair>(
                  (it, out) -> out.cid(it.received).cid(it.own), in -> new Pair(in.cid(), in.cid()))
              .list());
  private static final int PER_DOCUMENT_MAX = 256;

  /** A received commit, and the own commit that it has met. */
  public record Pair(Cid received, Cid own) {}

  /** Begins to record conflicts. A node never does, because no application would see them. */
  public void enable() {
    if (!ENABLED.exists(local)) {
      ENABLED.set(local, true);
    }
  }

  /** Adds a conflict. Beyond the limit of a document, it replaces the last conflict. */
  public void add(int collection, DocId docId, Pair pair) {
    if (ENABLED.exists(local)) {
      put(
          collection,
          docId,
          Stream.concat(of(collection, docId).stream().limit(PER_DOCUMENT_MAX - 1), Stream.of(pair))
              .distinct()
              .toList());
    }
  }

  /** Returns the conflicts of a document, the oldest first. */
  public List<Pair> of(int collection, DocId docId) {
    return CONFLICTS.of(collection).get(local, docId).orElse(List.of());
  }

  /** Returns the first documents with conflicts. */
  public List<DocId> documents(int collection, int max) {
    return CONFLICTS.of(collection).keys(local, null, max);
  }

  public void remove(int collection, DocId docId, Predicate<Pair> isSeen) {
    List<Pair> pairs = new ArrayList<>(of(collection, docId));
    if (pairs.removeIf(isSeen)) {
      put(collection, docId, pairs);
    }
  }

  private void put(int collection, DocId docId, List<Pair> pairs) {
    if (pairs.isEmpty()) {
      CONFLICTS.of(collection).delete(local, docId);
    } else {
      CONFLICTS.of(collection).put(local, docId, pairs);
    }
  }
}
