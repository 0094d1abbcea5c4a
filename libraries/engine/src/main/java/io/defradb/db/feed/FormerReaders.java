package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.RelationshipChange;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the actors that have lost the right to read each document of a collection. Their copies
 * may have the document, so they may learn its DocID when it must be removed. The records outlast
 * the log's entries, and end with the collection.
 */
public final class FormerReaders {
  private static final String EVERYONE = "*";

  /** By the actor and the DocID. The value has the DIDs that {@link #EVERYONE} does not cover. */
  private static final GroupedTable<Integer, Map.Entry<String, DocId>, List<String>> READERS =
      GroupedTable.byCollection(
          RecordKind.FORMER_READER, Codec.TEXT.and(Codec.DOC_ID), Codec.TEXTS);

  private final LocalState local;
  private final LocalTable<Map.Entry<String, DocId>, List<String>> readers;

  public FormerReaders(Transaction transaction, CollectionVersion collection) {
    this.local = transaction.local();
    this.readers = READERS.of(transaction.catalog().shortId(collection.collectionId()));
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
      readers.put(local, Map.entry(actor, docId), exceptions);
    }
  }

  /** Returns whether a principal has ever lost the right to read a document. */
  public boolean has(Principal principal, DocId docId) {
    return actors(principal)
        .anyMatch(actor -> {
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
    return readers
        .startingWith(Codec.TEXT, actor)
        .keys(local, Map.entry(actor, new DocId(after)), max)
        .stream()
        .map(key -> key.getValue().text());
  }

  private static Stream<String> actors(Principal principal) {
    return Stream.of(principal.did(), EVERYONE);
  }

  /** Returns the DIDs that an actor's record does not cover; {@code null} if it has no record. */
  private @Nullable List<String> exceptions(String actor, DocId docId) {
    return readers.get(local, Map.entry(actor, docId)).orElse(null);
  }
}
