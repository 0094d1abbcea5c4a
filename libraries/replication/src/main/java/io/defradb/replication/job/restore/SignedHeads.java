package io.defradb.replication.job.restore;

import io.defradb.acp.Principal;
import io.defradb.cache.LruMap;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockExchange;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Finds this node's own commits on peers that cannot list them, such as Go nodes. It requests the
 * heads of the documents that have changed last, and recognizes own commits by their signatures. It
 * finds no documents that this node lacks. It skips protected documents, because every subscriber
 * of the topic receives the request with their DocIDs. Thread-safe.
 *
 * @param self this node's DID; empty if it has none
 */
public record SignedHeads(
    Database database,
    Views views,
    PeerHeads heads,
    BlockExchange exchange,
    Replicators replicators,
    String self,
    SignatureCheck signatures,
    Executor workers) {
  private static final int DOCUMENTS_MAX = 500;
  private static final int ENTRIES_MAX = 100_000;

  /** Number of log entries before the start of the node whose documents are requested, too. */
  private static final int ENTRIES_BEFORE_START = 500;

  private static final int REMEMBERED_MAX = 10_000;
  private static final int ATTEMPTS_MAX = 5;
  private static final Duration BLOCK_LIMIT = Duration.ofSeconds(10);

  /** The search on one peer, which follows this node's log. For one call at a time. */
  final class Search {
    private final PeerId peer;
    private final long startSeq;
    private final Map<DocId, Boolean> requested = new LruMap<>(REMEMBERED_MAX);
    private long cursor;

    /** Creates a search. {@code startSeq} is the end of the log when the node started. */
    Search(PeerId peer, long startSeq) {
      this.peer = peer;
      this.startSeq = startSeq;
      this.cursor = Math.max(0, startSeq - ENTRIES_BEFORE_START);
    }

    /** Returns the own heads that this node lacks of the next documents. Reads the store. */
    CompletionStage<List<SentCommit>> next() {
      Set<DocId> documents = new LinkedHashSet<>();
      long end = readChanged(documents);
      return request(documents, ATTEMPTS_MAX)
          .thenComposeAsync(found -> own(peer, documents, found), workers)
          .thenApply(own -> {
            cursor = end;
            documents.forEach(docId -> requested.put(docId, true));
            return own;
          });
    }

    /** Adds the next documents that can have an older history on the peer, and returns the end. */
    private long readChanged(Set<DocId> documents) {
      long last = cursor;
      try (Transaction transaction = database.begin(true);
          LogReader.Entries entries = transaction.log().after(cursor)) {
        var everybody = new CommitAccess(transaction, Principal.ANONYMOUS);
        for (LogEntry entry = entries.next();
            entry != null && documents.size() < DOCUMENTS_MAX && last - cursor < ENTRIES_MAX;
            entry = entries.next()) {
          last = entry.seq();
          boolean isNew = last > startSeq && entry.op() == LogEntry.Op.CREATE;
          if (entry.docId() != null
              && !isNew
              && !(entry.origin() instanceof Origin.Remote)
              && requested.get(entry.docId()) == null
              && everybody.isVisible(entry.docId())
              && views.of(transaction, peer).isShared(entry.docId())) {
            documents.add(entry.docId());
          }
        }
      }
      return last;
    }

    /** Repeats the request, because a peer that has just connected does not receive it. */
    private CompletionStage<Map<DocId, List<Cid>>> request(Set<DocId> documents, int attempts) {
      return documents.isEmpty() || attempts == 0
          ? CompletableFuture.completedFuture(Map.of())
          : heads
              .request(peer, documents)
              .thenCompose(found ->
                  found.isEmpty()
                      ? request(documents, attempts - 1)
                      : CompletableFuture.completedFuture(found));
    }
  }

  private CompletionStage<List<SentCommit>> own(
      PeerId peer, Set<DocId> documents, Map<DocId, List<Cid>> found) {
    List<CompletableFuture<Optional<SentCommit>>> checks = new ArrayList<>();
    BlockSession session = exchange.session(List.of(peer));
    try (Transaction transaction = database.begin(true)) {
      for (DocId docId : documents) {
        CollectionVersion collection =
            transaction
                .commits()
                .collectionOf(docId)
                .flatMap(transaction.catalog()::activeById)
                .orElse(null);
        List<Cid> there = found.getOrDefault(docId, List.of());
        for (Cid cid : there) {
          if (collection != null && !transaction.merger().isApplied(cid)) {
            CommitReader.Tip here = transaction.commits().tip(collection, docId).orElseThrow();
            long concurrentHeight =
                Collections.disjoint(here.heads(), there) ? Long.MAX_VALUE : here.height();
            checks.add(
                check(
                    peer,
                    new SentCommit(collection.collectionId(), collection.name(), docId, cid),
                    concurrentHeight,
                    session));
          }
        }
      }
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new))
        .whenComplete((all, failure) -> session.close())
        .thenApply(all -> checks.stream().flatMap(check -> check.join().stream()).toList());
  }

  /**
   * Returns a head of the peer if this node has signed it. Warns of another one that is higher than
   * this node's head beside it.
   */
  private CompletableFuture<Optional<SentCommit>> check(
      PeerId peer, SentCommit head, long concurrentHeight, BlockSession session) {
    return session
        .fetch(head.cid(), BLOCK_LIMIT)
        .thenApply(raw -> BlockCodec.decode(raw.unsafeArray()))
        .thenCompose(commit ->
            isOwn(commit, session)
                .thenApplyAsync(
                    isOwn -> {
                      if (!isOwn && commit.delta().priority() > concurrentHeight) {
                        warnOfLostWrite(peer, head);
                      }
                      return isOwn ? Optional.of(head) : Optional.<SentCommit>empty();
                    },
                    workers))
        .exceptionally(withheld -> Optional.empty())
        .toCompletableFuture();
  }

  private CompletionStage<Boolean> isOwn(Block commit, BlockSession session) {
    Cid signature = commit.signature();
    return signature == null
        ? CompletableFuture.completedFuture(false)
        : session
            .fetch(signature, BLOCK_LIMIT)
            .thenApplyAsync(raw -> signatures.signer(commit, raw).equals(self), workers);
  }

  private void warnOfLostWrite(PeerId peer, SentCommit head) {
    String detail =
        "a write may not have won: the peer has a higher concurrent commit. "
            + Problem.LOST_WRITE_REMEDY;
    String commit = head.cid().toString();
    replicators.warn(
        peer,
        new Problem(Notice.LOST_WRITE, head.collection(), head.document(), "", commit, detail));
  }
}
