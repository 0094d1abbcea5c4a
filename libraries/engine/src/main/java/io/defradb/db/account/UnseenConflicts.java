package io.defradb.db.account;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stores the conflicts of this database's own writes until the application has seen them. It has
 * their commits, and no values. Collections are given by their short IDs.
 */
public record UnseenConflicts(LocalState local) {
  private static final byte[] ENABLED = {'e'};
  private static final int PER_DOCUMENT_MAX = 256;

  /** A received commit, and the own commit that it has met. */
  public record Pair(Cid received, Cid own) {}

  /** Begins to record conflicts. A node never does, because no application would see them. */
  public void enable() {
    if (local.get(Space.UNSEEN_CONFLICT, ENABLED) == null) {
      local.put(Space.UNSEEN_CONFLICT, ENABLED, new byte[] {1});
    }
  }

  /** Adds a conflict. Beyond the limit of a document, it replaces the last conflict. */
  public void add(int collection, DocId docId, Pair pair) {
    if (local.get(Space.UNSEEN_CONFLICT, ENABLED) != null) {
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
    byte[] stored = local.get(Space.UNSEEN_CONFLICT, key(collection, docId.text()));
    return stored == null
        ? List.of()
        : new ByteSource(stored).list(in -> new Pair(in.cid(), in.cid()));
  }

  /** Returns the first documents with conflicts. */
  public List<DocId> documents(int collection, int max) {
    byte[] prefix = key(collection, "");
    return local.list(Space.UNSEEN_CONFLICT, prefix, max).stream()
        .map(
            entry ->
                new DocId(
                    Bytes.wrap(entry.key()).slice(prefix.length, entry.key().length).toUtf8()))
        .toList();
  }

  public void remove(int collection, DocId docId, Predicate<Pair> isSeen) {
    List<Pair> pairs = new ArrayList<>(of(collection, docId));
    if (pairs.removeIf(isSeen)) {
      put(collection, docId, pairs);
    }
  }

  private void put(int collection, DocId docId, List<Pair> pairs) {
    if (pairs.isEmpty()) {
      local.delete(Space.UNSEEN_CONFLICT, key(collection, docId.text()));
      return;
    }
    var out = new ByteSink().varint(pairs.size());
    pairs.forEach(pair -> out.cid(pair.received).cid(pair.own));
    local.put(Space.UNSEEN_CONFLICT, key(collection, docId.text()), out.toBytes());
  }

  private static byte[] key(int collection, String docId) {
    return ByteBuffer.allocate(1 + Integer.BYTES + docId.length())
        .put((byte) 'd')
        .putInt(collection)
        .put(docId.getBytes(StandardCharsets.US_ASCII))
        .array();
  }
}
