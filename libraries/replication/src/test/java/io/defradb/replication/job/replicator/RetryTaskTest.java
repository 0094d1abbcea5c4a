package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetryTaskTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("b").publicKey());

  private final MemoryHosts hosts = new MemoryHosts(7);
  private final MemoryNode a = new MemoryNode(hosts, "a", "type User { name: String }");
  private final Ledger ledger = new Ledger();

  /** An in-memory retry queue. */
  private static final class Ledger implements RetryQueue {
    private final NavigableSet<String> names = new TreeSet<>();

    @Override
    public List<String> pending(String last, int max) {
      return names.tailSet(last, false).stream().limit(max).toList();
    }

    @Override
    public void acknowledged(List<PushItem> items, Set<String> acknowledged, boolean isAll) {
      names.removeAll(acknowledged);
    }

    @Override
    public void failed(Set<String> refused, @Nullable Throwable failure) {}

    @Override
    public void unreachable(@Nullable Throwable failure) {}
  }

  /**
   * Creates a task for a replicator of the whole collection. Everything except timers runs
   * immediately on the calling thread.
   */
  private RetryTask run(PushTarget target) {
    var users = new TreeSet<>(Set.of(a.replica().collectionId("User")));
    var replicator =
        ReplicatorState.empty(Instant.EPOCH, 0).withTargets(List.of(), users, List.of());
    new ReplicatorStore(a.replica().database()).change(PEER, none -> replicator);
    var setting =
        new ReplicatorTask.Setting(
            target,
            new Scheduler(hosts.network().schedule(), Runnable::run, new Random(1)),
            InstantSource.system(),
            List.of(Duration.ofMinutes(1)));
    var reader =
        new BatchReader(
            a.replica().database(),
            a.host().id(),
            PEER,
            target,
            new ReplicatorStore(a.replica().database()),
            FilterCompiler.UNSUPPORTED);
    var pace = new RetryTask.Pace(Duration.ofSeconds(1), Duration.ofSeconds(10));
    return new RetryTask(PEER, ledger, reader, setting, pace);
  }

  @Test
  void givenAPushUnderWay_whenItSucceedsWhileANewerCommitIsNotedAsPending_thenThatOneIsSentToo() {
    DocId docId = a.replica().create("User", "{\"name\":\"older\"}", EncryptionChoice.NONE);
    ledger.names.add(docId.text());
    List<Cid> pushed = new ArrayList<>();
    var older = new CompletableFuture<Void>();
    RetryTask run =
        run(
            new ScriptedTarget(log -> {
              pushed.add(log.cid());
              return pushed.size() == 1 ? older : ScriptedTarget.acknowledged();
            }));
    run.restart();
    assertThat(pushed).hasSize(1);
    a.replica().update("User", docId, "{\"name\":\"newer\"}");
    run.addFailed(
        Set.of(docId.text()),
        () -> {
          ledger.names.add(docId.text());
          older.complete(null);
        });
    hosts.network().schedule().runUntil(ledger.names::isEmpty, Duration.ofMinutes(5));
    assertThat(pushed).last().isEqualTo(a.replica().tips().keySet().iterator().next());
  }

  @Test
  void givenMoreRefusedDocumentsThanARoundTakes_whenPaid_thenTheLastHasItsTurnToo() {
    for (int i = 0; i < 300; i++) {
      DocId docId = a.replica().create("User", "{\"name\":\"" + i + "\"}", EncryptionChoice.NONE);
      ledger.names.add(docId.text());
    }
    String last = ledger.names.last();
    RetryTask run =
        run(
            new ScriptedTarget(log ->
                new DocId(last).equals(log.docId())
                    ? ScriptedTarget.acknowledged()
                    : ScriptedTarget.refused()));
    run.restart();
    boolean isAcknowledged =
        hosts
            .network()
            .schedule()
            .runUntil(() -> !ledger.names.contains(last), Duration.ofMinutes(5));
    assertThat(isAcknowledged).isTrue();
    assertThat(ledger.names).hasSize(299);
  }
}
