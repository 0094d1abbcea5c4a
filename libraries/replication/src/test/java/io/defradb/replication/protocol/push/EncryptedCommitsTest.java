package io.defradb.replication.protocol.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.dag.BlockCodec;
import io.defradb.db.BlockMerger;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.MemoryNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EncryptedCommitsTest {
  private static final String SDL = "type User @branchable { name: String }";
  private static final int KEYS_MAX = 1_000;

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final MemoryNode a = new MemoryNode(hosts, "a", SDL);
  private final Replica replica = new Replica(SDL, WriteRandom.of(new Random(2)), null);
  private final MemoryNode b = new MemoryNode(hosts, "b", replica, host -> this::fetch);

  /** Fetches keys from the other node, up to a maximum number. */
  private CompletionStage<Boolean> fetch(Set<Cid> keys) {
    if (keys.size() > KEYS_MAX) {
      return CompletableFuture.completedFuture(false);
    }
    try (Transaction from = a.replica().database().begin(true);
        Transaction to = replica.database().begin(false)) {
      keys.forEach(key -> to.merger().keepKey(from.merger().key(key)));
      to.commit();
    }
    return CompletableFuture.completedFuture(true);
  }

  @Test
  void givenAChainThatNeedsMoreKeysThanAreHadAtATime_whenFetched_thenAllOfItIsRead() {
    a.connect(b);
    for (int i = 0; i < KEYS_MAX + 100; i++) {
      a.replica().create("User", "{\"name\":\"" + i + "\"}", new EncryptionChoice(true, Set.of()));
    }
    List<LogEntry> log = a.replica().log(0);
    LogEntry last = log.get(log.size() - 1);
    assertThat(last.kind()).isEqualTo(LogEntry.Kind.COLLECTION);
    String collectionId = replica.collectionId("User");
    hosts.await(
        b.receiver()
            .fetcher(Principal.ANONYMOUS)
            .fetchAndMerge(collectionId, null, last.cid(), a.host().id(), List.of()));

    boolean isRead =
        hosts
            .network()
            .schedule()
            .runUntil(() -> b.receiver().countPendingCommits() == 0, Duration.ofMinutes(1));

    assertThat(isRead).isTrue();
    assertThat(b.isEqualTo(a)).isTrue();
  }

  /** Deleted blocks would be detected. */
  @Test
  void givenACommitWhoseKeyIsNotHere_whenItsTurnComes_thenNothingBelowItIsLookedAt() {
    var reader = new MemoryNode(hosts, "c", SDL);
    a.connect(reader);
    a.replica().create("User", "{\"name\":\"secret\"}", new EncryptionChoice(true, Set.of()));
    a.pushAll(reader, "User");
    try (Transaction transaction = reader.replica().database().begin(false)) {
      BlockMerger merger = transaction.merger();
      for (Cid tip : a.replica().tips().keySet()) {
        a.replica().below(tip).keySet().forEach(merger::drop);
      }
      transaction.commit();
    }

    reader.receiver().retryPendingCommits();
    hosts.network().schedule().runFor(Duration.ofSeconds(1));

    assertThat(reader.pendingCommits())
        .extracting(PendingCommit::reason)
        .containsOnly(PendingCommit.Reason.KEYS);
  }

  /** Deleted blocks would be fetched again if they were looked up. */
  @Test
  void givenAHistoryThatWaitsForItsKey_whenACommitIsAddedToIt_thenNothingBelowIsLookedAtAgain() {
    var reader = new MemoryNode(hosts, "c", SDL);
    a.connect(reader);
    DocId docId =
        a.replica().create("User", "{\"name\":\"0\"}", new EncryptionChoice(true, Set.of()));
    a.replica().update("User", docId, "{\"name\":\"1\"}");
    a.replica().update("User", docId, "{\"name\":\"2\"}");
    a.pushAll(reader, "User");
    Set<Cid> gone = new HashSet<>();
    for (Cid tip : a.replica().tips().keySet()) {
      for (Cid parent : BlockCodec.decode(a.replica().raw(tip).toArray()).heads()) {
        gone.addAll(a.replica().below(parent).keySet());
      }
    }
    try (Transaction transaction = reader.replica().database().begin(false)) {
      gone.forEach(transaction.merger()::drop);
      transaction.commit();
    }

    a.replica().update("User", docId, "{\"name\":\"3\"}");
    a.pushAll(reader, "User");

    assertThat(reader.pendingCommits())
        .hasSize(4)
        .extracting(PendingCommit::reason)
        .containsOnly(PendingCommit.Reason.KEYS);
    assertThat(gone).isNotEmpty().allMatch(cid -> reader.replica().raw(cid) == null);
  }
}
