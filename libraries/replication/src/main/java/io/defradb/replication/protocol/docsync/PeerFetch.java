package io.defradb.replication.protocol.docsync;

import io.defradb.acp.Principal;
import io.defradb.db.BlockMerger;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a list of documents from one peer, each from its given heads (newest commits) down
 * through its whole history, and merges them. The caller becomes the owner of a protected document
 * that is new on this node before its first commit is applied.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are part of the result
final class PeerFetch {
  /** Maximum number of heads fetched concurrently. */
  private static final int AT_ONCE_MAX = 64;

  private final Database database;
  private final HeadFetcher fetcher;
  private final Executor workers;
  private final PeerId peer;
  private final CollectionVersion collection;
  private final List<Document> documents = new ArrayList<>();
  private final Queue<Head> waiting = new ArrayDeque<>();
  private final Map<Document, Throwable> failures = new HashMap<>();
  private final CompletableFuture<Void> fetched = new CompletableFuture<>();
  private int underWay;

  /**
   * Number of heads that may be fetched concurrently. It shrinks while this node accepts no more of
   * them, because of other fetches, and then grows again.
   */
  private int atOnce = AT_ONCE_MAX;

  /** A document to fetch; {@code docId} is {@code null} for the collection's own chain. */
  private record Document(@Nullable DocId docId, List<Cid> heads, List<Cid> below) {
    static Document of(DocumentHeads requested) {
      return new Document(
          requested.docId().isEmpty() ? null : DocIds.parse(requested.docId()),
          requested.heads().stream().map(Cid::fromText).toList(),
          requested.below().stream().map(Cid::fromText).toList());
    }

    String name() {
      return docId == null ? "" : docId.text();
    }
  }

  private record Head(Document document, Cid cid) {}

  /** Throws INVALID_DOC_ID or INVALID_CID if an ID is malformed. */
  PeerFetch(
      Database database,
      HeadFetcher fetcher,
      Executor workers,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> requested) {
    this.database = database;
    this.fetcher = fetcher;
    this.workers = workers;
    this.peer = peer;
    this.collection = collection;
    requested.forEach(document -> documents.add(Document.of(document)));
  }

  /**
   * Fetches the documents and returns the results in the given order. Never fails. {@code owner}
   * becomes the owner of new documents.
   */
  CompletionStage<List<FetchedDocument>> run(Principal owner) {
    for (Document document : documents) {
      try {
        ConflictRetry.OWN.execute(() -> register(document, owner));
        document.heads.forEach(cid -> waiting.add(new Head(document, cid)));
      } catch (DefraException refused) {
        failures.put(document, refused);
      }
    }
    Map<Cid, DocId> heads = new LinkedHashMap<>();
    for (Head head : waiting) {
      if (head.document.docId != null) {
        heads.put(head.cid, head.document.docId);
      }
    }
    fetcher
        .fetchAndMergeAll(collection.collectionId(), heads, peer)
        .thenAccept(merged -> {
          waiting.removeIf(head -> merged.contains(head.cid));
          fetchMore();
        });
    return fetched.thenApplyAsync(done -> results(), workers);
  }

  private void register(Document document, Principal owner) {
    DocId docId = document.docId;
    if (collection.policy() == null || owner.isAnonymous() || docId == null) {
      return;
    }
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      String known = transaction.access().owner(collection, docId);
      if (known == null && transaction.commits().tip(collection, docId).isEmpty()) {
        if (transaction.commits().collectionOf(docId).isPresent()) { // they can share a resource
          throw new DefraException(
              ErrorCode.FORBIDDEN, "the document belongs to another collection", "DocID", docId);
        }
        transaction.access().registerCreated(owner, collection, docId);
        transaction.commit();
      } else if (known != null && !known.equals(owner.did())) {
        throw new DefraException(
            ErrorCode.FORBIDDEN, "the document belongs to another identity", "DocID", docId);
      }
    }
  }

  private void fetchMore() {
    List<Head> next = new ArrayList<>();
    boolean isDone;
    synchronized (this) {
      while (underWay < atOnce && !waiting.isEmpty()) {
        next.add(waiting.remove());
        underWay++;
      }
      isDone = underWay == 0;
    }
    if (isDone) {
      fetched.complete(null);
    }
    next.forEach(this::fetch);
  }

  private void fetch(Head head) {
    fetcher
        .fetchAndMerge(
            collection.collectionId(), head.document.docId, head.cid, peer, head.document.below)
        .whenComplete((done, failure) -> {
          try {
            workers.execute(() -> continueAfter(head, failure));
          } catch (RejectedExecutionException full) {
            endAfter(head, failure, full);
          }
        });
  }

  private void continueAfter(Head head, @Nullable Throwable failure) {
    synchronized (this) {
      underWay--;
      if (failure != null && isBusy(failure) && underWay > 0) {
        atOnce = underWay;
        waiting.add(head);
      } else if (failure != null) {
        failures.putIfAbsent(head.document, failure);
      } else if (atOnce < AT_ONCE_MAX) {
        atOnce++;
      }
    }
    fetchMore();
  }

  /** Leaves out the waiting heads, because no worker is available to fetch them. */
  private void endAfter(
      Head head, @Nullable Throwable failure, RejectedExecutionException noWorker) {
    var busy = new DefraException(ErrorCode.BUSY, "too many tasks are waiting", noWorker);
    boolean isDone;
    synchronized (this) {
      underWay--;
      if (failure != null) {
        failures.putIfAbsent(head.document, failure);
      }
      waiting.forEach(next -> failures.putIfAbsent(next.document, busy));
      waiting.clear();
      isDone = underWay == 0;
    }
    if (isDone) {
      fetched.complete(null);
    }
  }

  private List<FetchedDocument> results() {
    List<FetchedDocument> results = new ArrayList<>(documents.size());
    try (Transaction transaction = database.begin(true)) {
      for (Document document : documents) {
        Throwable failure = failures.get(document);
        FetchedDocument.State state =
            failure != null
                ? FetchedDocument.State.FAILED
                : isApplied(document, transaction)
                    ? FetchedDocument.State.APPLIED
                    : FetchedDocument.State.KEY_MISSING;
        results.add(
            failure == null
                ? new FetchedDocument(document.name(), state, "")
                : new FetchedDocument(document.name(), state, text(failure), isBusy(failure)));
      }
    }
    return results;
  }

  /** Returns true also if retention has removed the commits since. */
  private boolean isApplied(Document document, Transaction transaction) {
    BlockMerger merger = transaction.merger();
    if (document.docId != null && !transaction.catalog().isRemoved(collection.collectionId())) {
      merger.select(collection.collectionId(), document.docId);
    }
    return document.heads.stream().allMatch(merger::isApplied);
  }

  private static String text(Throwable failure) {
    return String.valueOf(Causes.of(failure).getMessage());
  }

  private static boolean isBusy(Throwable failure) {
    return Causes.hasCode(failure, ErrorCode.BUSY);
  }
}
