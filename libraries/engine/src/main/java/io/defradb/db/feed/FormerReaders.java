package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.RelationshipChange;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the actors that have lost the right to read each document of a collection. Their copies
 * may have the document, so they may learn its DocID when it must be removed. The records outlast
 * the log's entries, and end with the collection.
 */
public final class FormerReaders {
  private static final String EVERYONE = "*";

  private final LocalState local;
  private final int shortId;

  public FormerReaders(Transaction transaction, CollectionVersion collection) {
    this.local = transaction.local();
    this.shortId = transaction.catalog().shortId(collection.collectionId());
  }

  /** Records the actors from which a change takes the right to read. */
  public void add(DocId docId, RelationshipChange change) {
    for (String actor : change.revoked()) {
      List<String> exceptions = new ArrayList<>();
      if (actor.equals(EVERYONE)) {
        exceptions.addAll(change.exceptions());
        List<String> earlier = exceptions(actor, docId);
        if (earlier != null) {
          exceptions.retainAll(earlier);
        }
      }
      var value = new ByteSink().varint(exceptions.size());
      exceptions.forEach(value::text);
      local.put(Space.FORMER_READER, key(actor, docId.text()), value.toBytes());
    }
  }

  /** Returns whether a principal has ever lost the right to read a document. */
  public boolean has(Principal principal, DocId docId) {
    return actors(principal)
        .anyMatch(
            actor -> {
              List<String> exceptions = exceptions(actor, docId);
              return exceptions != null && !exceptions.contains(principal.did());
            });
  }

  /**
   * Returns the next documents that a principal, or everyone, has lost, sorted by DocID.
   *
   * @param after the last DocID of the previous page; empty = none
   */
  List<DocId> candidates(Principal principal, String after, int max) {
    return actors(principal)
        .flatMap(actor -> docIds(actor, after, max))
        .distinct()
        .sorted()
        .limit(max)
        .map(DocId::new)
        .toList();
  }

  private Stream<String> docIds(String actor, String after, int max) {
    byte[] prefix = key(actor, "");
    return local.list(Space.FORMER_READER, prefix, key(actor, after + '\0'), max).stream()
        .map(entry -> Arrays.copyOfRange(entry.key(), prefix.length, entry.key().length))
        .map(docId -> Bytes.wrap(docId).toUtf8());
  }

  private static Stream<String> actors(Principal principal) {
    return Stream.of(principal.did(), EVERYONE);
  }

  /** Returns the DIDs that an actor's record does not cover; {@code null} if it has no record. */
  private @Nullable List<String> exceptions(String actor, DocId docId) {
    byte[] stored = local.get(Space.FORMER_READER, key(actor, docId.text()));
    return stored == null ? null : new ByteSource(stored).list(ByteSource::text);
  }

  private byte[] key(String actor, String docId) {
    byte[] name = new ByteSink().text(actor).toBytes();
    byte[] id = Bytes.utf8(docId).toArray();
    return ByteBuffer.allocate(Integer.BYTES + name.length + id.length)
        .putInt(shortId)
        .put(name)
        .put(id)
        .array();
  }
}
