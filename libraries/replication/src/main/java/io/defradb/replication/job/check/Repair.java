package io.defradb.replication.job.check;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions.Mode;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.check.Transit;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Transfers the commits that some verdicts have found missing. For one thread at a time. */
final class Repair {
  private final CheckContext context;
  private final PeerId peer;
  private final CollectionVersion collection;
  private final List<ChainHeads> sent;
  private final List<ChainHeads> fetched;

  /** The reasons why documents were not fetched. */
  private final Map<DocId, String> errors = new HashMap<>();

  Repair(
      CheckContext context,
      PeerId peer,
      CollectionVersion collection,
      Mode mode,
      List<Verdict> verdicts) {
    this.context = context;
    this.peer = peer;
    this.collection = collection;
    List<Verdict> open = mode == Mode.HEAL || mode == Mode.REPAIR ? verdicts : List.of();
    this.sent =
        open.stream()
            .filter(it -> it.canSend() && (mode == Mode.REPAIR || !isStuck(it)))
            .map(it -> it.own().named())
            .toList();
    this.fetched =
        open.stream()
            .filter(Verdict::canFetch)
            .map(it -> new ChainHeads(it.docId(), it.theirs().heads()))
            .toList();
  }

  private static boolean isStuck(Verdict verdict) {
    return verdict.own().stage() == Transit.Stage.STUCK;
  }

  boolean isEmpty() {
    return sent.isEmpty() && fetched.isEmpty();
  }

  /** Transfers the commits. Never fails, because the next verdicts show what has arrived. */
  CompletionStage<?> run() {
    return fetch().thenCompose(_ -> offer().handle((done, failure) -> true));
  }

  private CompletionStage<?> offer() {
    return sent.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : context
            .gate()
            .database()
            .whenSynced()
            .thenCompose(synced -> context.client().offer(peer, collection.collectionId(), sent));
  }

  private CompletionStage<?> fetch() {
    if (fetched.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return CompletableFuture.completedFuture(fetched.stream().map(ChainHeads::request).toList())
        .thenComposeAsync(
            documents -> context.fetcher().fetch(peer, collection, documents),
            context.gate().workers())
        .handle((results, failure) -> {
          for (int i = 0; i < fetched.size(); i++) {
            errors.put(
                fetched.get(i).docId(),
                failure == null ? describe(results.get(i)) : KeeperClient.describe(failure));
          }
          return true;
        });
  }

  private static String describe(FetchedDocument result) {
    return result.state() == FetchedDocument.State.KEY_MISSING
        ? "the encryption key is missing"
        : result.error();
  }

  /**
   * Hands the documents that the peer has not fetched to the replicator, which retries and reports
   * them. Returns the number of repaired documents. Writes the store.
   *
   * @param left the verdicts after the transfers
   */
  long finish(List<Verdict> left) {
    List<String> unsent =
        handedOver(left).stream()
            .map(it ->
                it.own().named().isCollection() ? collection.collectionId() : it.docId().text())
            .toList();
    if (!unsent.isEmpty()) {
      context.replicators().pushAgain(peer, unsent);
    }
    Set<DocId> repaired = new HashSet<>();
    sent.forEach(chain -> repaired.add(chain.docId()));
    fetched.forEach(chain -> repaired.add(chain.docId()));
    left.stream()
        .filter(it -> it.canSend() || it.canFetch())
        .forEach(it -> repaired.remove(it.docId()));
    return repaired.size();
  }

  /** Returns the verdicts whose documents {@link #finish} hands to the replicator. */
  static List<Verdict> handedOver(List<Verdict> left) {
    return left.stream().filter(it -> it.canSend() && !isStuck(it) && !it.isUnsent()).toList();
  }

  /** Adds the reason why a document was not repaired to its verdict. */
  Verdict explain(Verdict verdict) {
    Verdict.Lack here = verdict.here();
    Verdict.Lack there = verdict.there();
    if (here != null && here.kind().isDifference() && verdict.canFetch()) {
      here =
          new Verdict.Lack(
              here.kind(), "the repair has failed: " + errors.getOrDefault(verdict.docId(), ""));
    }
    if (there != null && there.kind().isDifference() && verdict.canSend() && !verdict.isUnsent()) {
      there = new Verdict.Lack(there.kind(), "the repair has failed; the status has the cause");
    }
    return new Verdict(verdict.own(), verdict.theirs(), there, here);
  }
}
