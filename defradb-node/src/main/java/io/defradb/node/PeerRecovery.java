package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.db.repair.Recovery;
import io.defradb.db.verify.Observer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.FetchedDocument.State;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Fetches the lost documents of a repaired store from one peer. For one thread. */
final class PeerRecovery {
  private static final int DIFFERENCES_MAX = 10_000;
  private static final int FETCHED_AT_ONCE = 1_000;
  private static final long WAIT_MINUTES_MAX = 30;
  private static final Duration KEY_POLL_PAUSE = Duration.ofMillis(250);
  private static final int KEY_POLLS_MAX = 60;

  private final Replication replication;
  private final Recovery recovery;
  private final PeerInfo peer;
  private final Observer observer;
  private final Consumer<String> notes;
  private long fetched;
  private boolean areKeysAwaited = true;

  PeerRecovery(
      Replication replication,
      Recovery recovery,
      PeerInfo peer,
      Observer observer,
      Consumer<String> notes) {
    this.replication = replication;
    this.recovery = recovery;
    this.peer = peer;
    this.observer = observer;
    this.notes = notes;
  }

  /** Parses a multiaddr that ends with the peer's ID. Throws INVALID_ARGUMENT. */
  static PeerInfo parse(String address) {
    PeerAddresses parsed = PeerAddresses.parse(address);
    return new PeerInfo(
        parsed.id().toString(), parsed.addresses().stream().map(Multiaddr::toString).toList());
  }

  /** Fetches the heads that the documents had. Throws if the peer is unavailable. */
  void fetchLost() {
    for (CollectionVersion collection : recovery.collections()) {
      recovery.forEachPage(page ->
          fetch(
              collection,
              page.stream()
                  .filter(lost -> lost.collectionId().equals(collection.collectionId()))
                  .map(lost ->
                      new DocumentHeads(
                          lost.docId(),
                          lost.heads().stream().map(Cid::toString).toList(),
                          List.of()))
                  .toList()));
    }
  }

  /**
   * Fetches the peer's state of the documents that are still lost, and of all documents if unknown
   * commits are lost. Returns whether this node then has all commits of the peer.
   */
  boolean fetchDifferences() {
    boolean isComplete = true;
    for (CollectionVersion collection : recovery.collections()) {
      try {
        isComplete &= fetchDifferences(collection);
      } catch (DefraException failure) {
        if (failure.code() != ErrorCode.COLLECTION_NOT_FOUND
            && failure.code() != ErrorCode.PROTOCOL_NOT_SPOKEN) {
          throw failure;
        }
        notes.accept(
            collection.name()
                + " was not compared with "
                + peer.id()
                + ": "
                + failure.getMessage());
        isComplete = false;
      }
    }
    return isComplete;
  }

  private boolean fetchDifferences(CollectionVersion collection) {
    List<DocumentDifference> before = List.of();
    while (true) {
      List<DocumentDifference> all =
          await(replication.compare(peer, List.of(collection.name()), DIFFERENCES_MAX));
      List<DocumentDifference> lacking =
          all.stream().filter(it -> !it.here().containsAll(it.there())).toList();
      List<DocumentHeads> wanted =
          lacking.stream()
              .filter(it -> recovery.isWanted(collection, it.docId()))
              .map(it -> new DocumentHeads(it.docId(), it.there(), List.of()))
              .toList();
      boolean isApplied = fetch(collection, wanted);
      if (all.size() < DIFFERENCES_MAX || all.equals(before)) {
        return isApplied
            && all.size() < DIFFERENCES_MAX
            && wanted.size() == lacking.size()
            && all.stream().noneMatch(it -> it.docId().isEmpty() && !it.error().isEmpty());
      }
      before = all;
    }
  }

  private boolean fetch(CollectionVersion collection, List<DocumentHeads> documents) {
    boolean isApplied = true;
    for (int from = 0; from < documents.size(); from += FETCHED_AT_ONCE) {
      List<DocumentHeads> some =
          documents.subList(from, Math.min(documents.size(), from + FETCHED_AT_ONCE));
      for (FetchedDocument result : fetchWithKeys(collection, some)) {
        if (result.state() == State.FAILED || result.state() == State.KEY_MISSING) {
          isApplied = false;
          String reason =
              result.state() == State.FAILED ? result.error() : "an encryption key is missing";
          notes.accept(
              collection.name()
                  + " "
                  + result.docId()
                  + " was not fetched from "
                  + peer.id()
                  + ": "
                  + reason);
        }
      }
      fetched += some.size();
      observer.progress("documents from the peer", fetched);
    }
    return isApplied;
  }

  /** Repeats a fetch while keys keep arriving, because the node requests them in the background. */
  private List<FetchedDocument> fetchWithKeys(
      CollectionVersion collection, List<DocumentHeads> documents) {
    long fewest = Long.MAX_VALUE;
    int polls = 0;
    while (true) {
      List<FetchedDocument> results =
          await(replication.fetch(peer, collection.name(), documents, Principal.ANONYMOUS));
      long missing = results.stream().filter(it -> it.state() == State.KEY_MISSING).count();
      polls = missing < fewest ? 0 : polls + 1;
      fewest = Math.min(fewest, missing);
      areKeysAwaited &= polls < KEY_POLLS_MAX;
      if (missing == 0 || !areKeysAwaited) {
        return results;
      }
      LockSupport.parkNanos(KEY_POLL_PAUSE.toNanos());
    }
  }

  private static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().orTimeout(WAIT_MINUTES_MAX, TimeUnit.MINUTES).join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof DefraException known
          ? known
          : new DefraException(
              ErrorCode.PEER_TIMEOUT, "the peer does not respond", failure.getCause());
    }
  }
}
