package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplicatorTaskTest {
  private final MemoryHosts hosts = new MemoryHosts(5);
  private final MemoryNode a = new MemoryNode(hosts, "a", "type User { name: String }");
  private final MemoryNode b = new MemoryNode(hosts, "b", "type User { name: String }");
  private final Set<DocId> refused = new HashSet<>();
  private final Set<Cid> acknowledged = new HashSet<>();
  private final CompletableFuture<Void> endless = new CompletableFuture<>();
  private boolean hasNoEnd;
  private boolean areWorkersBusy;
  private final Scheduler scheduler = new Scheduler(a.host().loop(), this::work, new Random(1));
  private final Replicators replicators =
      new Replicators(
          a.replica().database(),
          a.host(),
          new ScriptedTarget(this::answer),
          a.replica().events(),
          new Reconcilers(a.host(), scheduler),
          scheduler,
          InstantSource.system(),
          List.of(Duration.ofMinutes(1)),
          FilterCompiler.UNSUPPORTED);

  private void work(Runnable task) {
    if (areWorkersBusy) {
      throw new RejectedExecutionException("the queue is full");
    }
    hosts.network().schedule().execute(task);
  }

  private CompletionStage<Void> answer(PushLog log) {
    if (refused.contains(log.docId())) {
      return hasNoEnd ? endless : ScriptedTarget.refused();
    }
    acknowledged.add(log.cid());
    return ScriptedTarget.acknowledged();
  }

  @AfterEach
  void close() {
    replicators.close();
  }

  private DocId user(String name) {
    return a.replica().create("User", "{\"name\":\"" + name + "\"}", EncryptionChoice.NONE);
  }

  private PeerStatus status() {
    return replicators.status().get(0);
  }

  private void await(BooleanSupplier isSo) {
    assertThat(hosts.network().schedule().runUntil(isSo, Duration.ofMinutes(5))).isTrue();
  }

  @Test
  void givenAsManyPendingAsAreKept_whenMoreIsWritten_thenItArrivesAndOnlyAnotherRefusedOneWaits() {
    refused.add(user("first"));
    replicators.set(MemoryHosts.addresses(b.host()), List.of(), List.of(), null, Map.of());
    await(() -> status().owedDocuments() == 1);
    hasNoEnd = true; // so that nothing else is acknowledged meanwhile
    await(() -> endless.getNumberOfDependents() > 0);
    Set<String> others =
        IntStream.range(1, ReplicatorTask.PENDING_MAX)
            .mapToObj(Integer::toString)
            .collect(Collectors.toSet());
    new ReplicatorStore(a.replica().database())
        .change(b.host().id(), state -> state, others, Set.of());
    user("second");
    await(() -> acknowledged.size() == 1);
    hasNoEnd = false;
    refused.add(user("third"));
    hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(5));
    assertThat(status().lastFailure()).startsWith("too many pending documents");
    assertThat(status().lag()).isEqualTo(1 + ReplicatorTask.PENDING_MAX);
    assertThat(status().owedDocuments()).isEqualTo(ReplicatorTask.PENDING_MAX);
  }

  @Test
  void givenADocumentWhosePushesFail_whenItKeepsChanging_thenItsFirstUnsentChangeDatesTheBacklog() {
    replicators.set(MemoryHosts.addresses(b.host()), List.of(), List.of(), null, Map.of());
    DocId user = user("delivered");

    for (int i = 0; i < 3; i++) {
      hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(30));
      refused.add(user);
      a.replica().update("User", user, "{\"name\":\"" + i + "\"}");
    }

    List<LogEntry> log = a.replica().log(0);
    Backlog.Size size =
        a.replica()
            .database()
            .read(it ->
                Backlog.stored(it, b.host().id(), FilterCompiler.UNSUPPORTED, new ExaminedLogs())
                    .size());
    assertThat(size.oldest())
        .isEqualTo(log.get(log.size() - 3).time())
        .isBefore(log.get(log.size() - 2).time());
  }

  @Test
  void givenMoreChangedDocumentsThanAreCounted_thenTheBacklogIsNotTheNumberOfTheirCommits() {
    replicators.set(MemoryHosts.addresses(b.host()), List.of(), List.of(), null, Map.of());
    for (int i = 0; i < 12_000; i++) {
      a.replica().update("User", user("created" + i), "{\"name\":\"changed\"}");
    }

    Backlog.Size size =
        a.replica()
            .database()
            .read(it ->
                Backlog.stored(it, b.host().id(), FilterCompiler.UNSUPPORTED, new ExaminedLogs())
                    .size());
    assertThat(size.documents()).isBetween(11_000L, 13_000L);
  }

  @Test
  void givenManyOlderDocumentsOfACollectionThatIsAdded_whenAnotherIsWritten_thenItDoesNotWait() {
    replicators.set(MemoryHosts.addresses(b.host()), List.of("User"), List.of(), null, Map.of());
    a.replica().addSchema("type Event { t: String }");
    for (int i = 0; i < 3000; i++) {
      a.replica().create("Event", "{\"t\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(5)); // until it is idle
    replicators.set(MemoryHosts.addresses(b.host()), List.of("Event"), List.of(), null, Map.of());
    await(() -> acknowledged.size() > 100);

    user("new");
    List<LogEntry> log = a.replica().log(0);
    Cid written = log.get(log.size() - 1).cid();
    await(() -> acknowledged.contains(written));

    assertThat(acknowledged).hasSizeLessThan(2000);
    await(() -> acknowledged.size() == 3001);
  }

  /** A commit wakes the task on its own thread, which must not wait for the task's writes. */
  @Test
  void givenNoFreeWorker_whenADocumentIsWritten_thenThatDoesNotWaitAndThePeerIsInformedLater()
      throws Exception {
    replicators.set(MemoryHosts.addresses(b.host()), List.of(), List.of(), null, Map.of());
    hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(5)); // until it is idle
    areWorkersBusy = true;
    CompletableFuture.runAsync(() -> user("one")).get(1, TimeUnit.MINUTES);
    areWorkersBusy = false;
    await(() -> acknowledged.size() == 1);
  }
}
