package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents with changes that a peer has not confirmed. It reads one snapshot of the
 * store, and needs no running replicator. Not thread-safe.
 */
public final class Backlog {
  private final Transaction transaction;
  private final @Nullable PeerId peer;
  private final @Nullable ReplicatorState state;
  private final Map<String, Pushed> collections = new HashMap<>();

  /**
   * A collection that is to be pushed.
   *
   * @param backfill the DocID after which no document was pushed; {@code null} if all existing
   *     documents have been pushed
   */
  private record Pushed(
      CollectionVersion version, Predicate<DocId> matches, @Nullable String backfill) {}

  /**
   * Prepares the search. It includes documents that have entered and left a filter since the last
   * push.
   *
   * @param peer {@code null} if the peer was never connected
   * @param filters the filters as JSON, by the names of the collections that are to be pushed
   */
  public Backlog(
      Transaction transaction,
      @Nullable PeerId peer,
      Map<String, String> filters,
      FilterCompiler compiler) {
    this.transaction = transaction;
    this.peer = peer;
    this.state = peer == null ? null : ReplicatorStore.read(transaction.local(), peer);
    filters.forEach(
        (name, filter) ->
            transaction.catalog().activeByName(name).ifPresent(it -> add(it, filter, compiler)));
  }

  private void add(CollectionVersion version, String filter, FilterCompiler compiler) {
    String id = version.collectionId();
    collections.put(
        id, new Pushed(version, matcher(version, filter, compiler), backfill(id, filter)));
  }

  private Predicate<DocId> matcher(
      CollectionVersion collection, String filter, FilterCompiler compiler) {
    if (filter.equals(CollectionFilter.NONE)) {
      return any -> true;
    }
    try {
      DocumentFilter.Test test = compiler.compile(collection, filter, transaction.catalog());
      Scope flow = new Scopes(compiler::compile).matching(transaction, collection, filter);
      String id = collection.collectionId();
      long pushedSeq = state == null || backfill(id, filter) != null ? 0 : state.position(id);
      return docId ->
          isSelected(collection, test, docId, () -> flow.lastSharedSeq(docId) > pushedSeq);
    } catch (DefraException mismatch) {
      return any -> true; // the whole collection waits until the filter fits
    }
  }

  /** Returns whether {@link DocumentSelection} will push a changed document. */
  private boolean isSelected(
      CollectionVersion collection,
      DocumentFilter.Test filter,
      DocId docId,
      BooleanSupplier hasLeftFlow) {
    SentDocument sent =
        peer == null
            ? null
            : SentDocuments.find(
                transaction.local(), peer, collection.collectionId(), docId.text());
    if (transaction.documents(Principal.NODE).get(collection, docId, false).isEmpty()) {
      return sent != null;
    }
    return sent != null && sent.isUpdated()
        || DocumentMatcher.matches(transaction, collection, filter, docId)
        || hasLeftFlow.getAsBoolean();
  }

  private @Nullable String backfill(String collectionId, String filter) {
    return state != null
            && state.collectionIds().contains(collectionId)
            && filter.equals(state.filter(collectionId))
        ? state.backfill().get(collectionId)
        : "";
  }

  /** Returns whether a document belongs to those that the peer is to have. */
  public boolean isPushed(CollectionVersion collection, DocId docId) {
    Pushed pushed = collections.get(collection.collectionId());
    return pushed != null && pushed.matches.test(docId);
  }

  /**
   * Returns at most {@code max} unconfirmed documents.
   *
   * @param lastSeq later log entries are ignored
   */
  public Set<DocId> find(long lastSeq, int max) {
    Set<DocId> found = new HashSet<>();
    Predicate<DocId> add =
        docId -> {
          if (found.size() < max) {
            found.add(docId);
          }
          return found.size() < max;
        };
    collections.values().forEach(pushed -> addExisting(pushed, add));
    if (peer != null && state != null) {
      addFailed(peer, add);
      addChanged(new Origin.Remote(peer.toString()), state, lastSeq, add);
    }
    return found;
  }

  private void addExisting(Pushed pushed, Predicate<DocId> add) {
    String last = pushed.backfill;
    if (last != null) {
      transaction
          .commits()
          .scanHeads(
              pushed.version,
              last.isEmpty() ? ChainHeads.COLLECTION : new DocId(last),
              null,
              (docId, heads) ->
                  docId.text().equals(last) || !pushed.matches.test(docId) || add.test(docId));
    }
  }

  /** Adds the documents whose push has failed, and those that the peer rejects or does not show. */
  private void addFailed(PeerId target, Predicate<DocId> add) {
    for (String name : ReplicatorStore.unconfirmed(transaction.local(), target)) {
      var docId = new DocId(name);
      if (transaction.commits().collectionOf(docId).filter(collections::containsKey).isPresent()
          && !add.test(docId)) {
        return;
      }
    }
  }

  private void addChanged(
      Origin fromPeer, ReplicatorState progress, long lastSeq, Predicate<DocId> add) {
    Set<DocId> received = new HashSet<>(); // the peer has them, even if they have ceased to match
    try (LogReader.Entries entries = transaction.log().after(progress.cursor())) {
      for (LogEntry entry = entries.next();
          entry != null && entry.seq() <= lastSeq;
          entry = entries.next()) {
        DocId docId = entry.docId();
        Pushed pushed = collections.get(LoggedCollection.id(transaction, entry));
        if (docId == null
            || pushed == null
            || entry.seq() <= progress.position(pushed.version.collectionId())) {
          continue;
        }
        if (entry.origin().equals(fromPeer)) {
          if (received.size() < ReplicatorTask.PENDING_MAX) {
            received.add(docId);
          }
        } else if ((received.contains(docId) || pushed.matches.test(docId)) && !add.test(docId)) {
          return;
        }
      }
    }
  }
}
