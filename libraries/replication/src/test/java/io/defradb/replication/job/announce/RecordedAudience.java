package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.push.PushLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connected peers that subscribe to everything; it records which peers are called about which
 * commits.
 */
final class RecordedAudience implements ConnectedSubscribers {
  record Call(PeerId peer, PushLog log) {}

  private final List<Call> calls = new ArrayList<>();
  private final Map<Collection<Cid>, CompletableFuture<Void>> watched = new HashMap<>();
  private @Nullable Predicate<PeerId> slow;

  /** Sets which peers are slow. */
  void slow(Predicate<PeerId> peers) {
    slow = peers;
  }

  List<Call> calls() {
    return calls;
  }

  /** Returns the commits about which peers were called. */
  List<PushLog> logs() {
    return calls.stream().map(Call::log).toList();
  }

  /** A slow peer requests one of {@code cids}. */
  void sendRequest(Collection<Cid> cids) {
    watched.get(cids).complete(null);
  }

  /** Returns whether no caller waits any more for the peer's request of one of {@code cids}. */
  boolean isForgotten(Collection<Cid> cids) {
    return watched.get(cids).isDone();
  }

  @Override
  public int count() {
    return 1;
  }

  @Override
  public boolean hasSlowPeers() {
    return slow != null;
  }

  @Override
  public boolean fetchesOnlyMissing(PeerId peer) {
    return slow == null || !slow.test(peer);
  }

  @Override
  public CompletableFuture<Void> awaitRequested(PeerId peer, Collection<Cid> cids) {
    assertThat(fetchesOnlyMissing(peer)).isFalse();
    return watched.computeIfAbsent(cids, any -> new CompletableFuture<>());
  }

  @Override
  public CompletableFuture<Void> call(PeerId peer, PushLog log) {
    calls.add(new Call(peer, log));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public PeerRules rules() {
    return OpenRules.DEFAULT;
  }

  @Override
  public boolean isShared(Transaction transaction, PeerId peer, DocId docId) {
    return true;
  }
}
