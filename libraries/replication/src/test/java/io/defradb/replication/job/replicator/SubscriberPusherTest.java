package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.replication.testing.PlainTarget;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pushes to a subscriber that needs as long for a history as the reference. */
class SubscriberPusherTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration FETCH = Duration.ofMillis(200);
  private static final long VISIT_NANOS = 50_000;

  private final MemoryHosts hosts = new MemoryHosts(5);
  private final MemoryNode a =
      new MemoryNode(
          hosts, "a", "type User { name: String } type Item @branchable { name: String }");
  private final MemoryNode b = new MemoryNode(hosts, "b", "type User { name: String }");
  private final Reference reference = new Reference();
  private boolean isSubscribed = true;
  private final SubscriberPusher calls =
      new SubscriberPusher(
          a.replica().database(),
          a.host(),
          reference,
          (peer, ids) ->
              CompletableFuture.completedFuture(isSubscribed ? Set.copyOf(ids) : Set.of()),
          new Scheduler(a.host().loop(), a.host().loop(), new Random(1)),
          InstantSource.system());

  /** Traverses everything below a commit before merging it, unless it is stopped. */
  private final class Reference implements PlainTarget {
    private final Map<DocId, List<Cid>> merged = new HashMap<>();
    private final List<PushLog> pushed = new ArrayList<>();
    private int calls;
    private int stages;
    private boolean isOurs;
    private boolean isRefusing;
    private boolean isStuck;

    private CompletionStage<Void> after(Duration time, PushLog log) {
      calls++;
      var answer = new CompletableFuture<Void>();
      hosts.network().schedule().schedule(time, () -> answer(log, answer));
      return answer;
    }

    private void answer(PushLog log, CompletableFuture<Void> answer) {
      if (isRefusing) {
        answer.completeExceptionally(
            new DefraException(ErrorCode.BLOCK_NOT_FOUND, "ipld: could not find it"));
      } else {
        merged.put(log.docId(), List.of(log.cid()));
        answer.complete(null);
      }
    }

    @Override
    public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
      pushed.add(log);
      long visits = log.height() * log.height() / 2;
      return after(FETCH.plusNanos(visits * VISIT_NANOS), log).thenApply(done -> List.of());
    }

    @Override
    public CompletionStage<Void> stage(
        PeerId peer, PushLog log, Collection<Cid> last, Duration limit) {
      calls++;
      stages++;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit) {
      return isStuck ? new CompletableFuture<>() : after(FETCH, log);
    }

    @Override
    public CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds) {
      calls++;
      return CompletableFuture.completedFuture(Map.copyOf(merged));
    }

    @Override
    public CompletionStage<Void> awaitIdentified(PeerId peer) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean takesBlocks(PeerId peer) {
      return isOurs;
    }
  }

  @BeforeEach
  void meet() {
    a.connect(b);
  }

  @AfterEach
  void close() {
    calls.close();
  }

  private DocId user(String name) {
    return a.replica().create("User", "{\"name\":\"" + name + "\"}", EncryptionChoice.NONE);
  }

  private PushLog newest(DocId docId) {
    try (Transaction transaction = a.replica().database().begin(true)) {
      Cid head = transaction.commits().heads(docId).orElseThrow().composite().get(0);
      return new PushLog(docId, head, "users", a.host().id(), transaction.commits().raw(head));
    }
  }

  /** Returns the newest commit of a branchable collection's own chain. */
  private PushLog newestOfItems() {
    String id = a.replica().collectionId("Item");
    try (Transaction transaction = a.replica().database().begin(true)) {
      var items = transaction.catalog().activeById(id).orElseThrow();
      Cid head = transaction.commits().collectionHeads(items).get(0);
      return new PushLog(null, head, id, a.host().id(), transaction.commits().raw(head));
    }
  }

  private PushLog announce(DocId docId) {
    PushLog log = newest(docId);
    var unused = calls.push(b.host().id(), log);
    return log;
  }

  private PushLog update(DocId docId, int updates) {
    PushLog log = newest(docId);
    for (int i = 0; i < updates; i++) {
      a.replica().update("User", docId, "{\"name\":\"" + i + "\"}");
      log = announce(docId);
      run(Duration.ofMillis(2));
    }
    return log;
  }

  private void run(Duration time) {
    hosts.network().schedule().runFor(time);
  }

  @Test
  void givenAThousandUpdatesInARow_whenTheLastIsWritten_thenThePeerHasItSecondsLater() {
    DocId docId = user("busy");
    PushLog last = update(docId, 1000);
    run(Duration.ofSeconds(2));
    assertThat(reference.merged.get(docId)).containsExactly(last.cid());
    assertThat(reference.stages).isLessThan(1000 / 3);
    assertThat(reference.calls - reference.stages).isLessThan(100);
  }

  @Test
  void givenALongHistoryThatTakesForever_whenAnotherDocumentIsSent_thenItDoesNotWait() {
    DocId slow = user("long");
    update(slow, 200);
    run(Duration.ofSeconds(2));
    reference.isStuck = true;
    update(slow, 1);
    DocId other = user("other");
    PushLog log = announce(other);
    run(Duration.ofSeconds(1));
    assertThat(reference.merged.get(other)).containsExactly(log.cid());
  }

  @Test
  void givenAPeerThatSaysNo_whenItWouldTake_thenItIsSentAgain() {
    reference.isRefusing = true;
    DocId docId = user("x");
    announce(docId);
    run(Duration.ofSeconds(1));
    assertThat(reference.merged).isEmpty();
    reference.isRefusing = false;
    run(Duration.ofSeconds(5));
    assertThat(reference.merged).containsKey(docId);
  }

  @Test
  void givenADocumentThatIsRefusedForHours_whenThePeerTakesIt_thenItHasTheNewestState() {
    reference.isRefusing = true;
    DocId docId = user("refused");
    announce(docId);
    run(Duration.ofHours(2));
    assertThat(reference.pushed).hasSizeBetween(20, 30);
    a.replica().update("User", docId, "{\"name\":\"newest\"}");
    PushLog newest = announce(docId);
    reference.isRefusing = false;
    run(Duration.ofMinutes(5).plusSeconds(1));
    assertThat(reference.merged.get(docId)).containsExactly(newest.cid());
    int pushed = reference.pushed.size();
    run(Duration.ofHours(1));
    assertThat(reference.pushed).hasSize(pushed);
  }

  @Test
  void givenARefusedDocument_whenAnotherOneIsSent_thenItDoesNotWait() {
    reference.isRefusing = true;
    announce(user("refused"));
    run(LONG);
    reference.isRefusing = false;
    DocId other = user("other");
    announce(other);
    run(Duration.ofSeconds(1));
    assertThat(reference.merged).containsOnlyKeys(other);
  }

  @Test
  void givenARefusedDocumentThatChangesAllTheTime_whenTimePasses_thenItIsPushedRarely() {
    reference.isRefusing = true;
    DocId docId = user("busy");
    for (int i = 0; i < 100; i++) {
      a.replica().update("User", docId, "{\"name\":\"" + i + "\"}");
      announce(docId);
      run(Duration.ofMillis(500));
    }
    assertThat(reference.pushed).hasSizeBetween(2, 4);
  }

  @Test
  void givenARefusedDocument_whenThePeerNoLongerSubscribes_thenItIsGivenUp() {
    reference.isRefusing = true;
    announce(user("x"));
    isSubscribed = false;
    run(LONG);
    assertThat(reference.pushed).hasSize(1);
  }

  @Test
  void givenARefusedCommitOfACollection_whenThePeerNoLongerSubscribes_thenItIsGivenUp() {
    reference.isRefusing = true;
    a.replica().create("Item", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    var unused = calls.push(b.host().id(), newestOfItems());
    isSubscribed = false;
    run(LONG);
    assertThat(reference.pushed).hasSize(1);
  }

  @Test
  void givenAPush_whenThePeerHasTakenIt_thenItCompletes() {
    reference.isRefusing = true;
    var result = calls.push(b.host().id(), newest(user("x")));
    run(Duration.ofSeconds(2));
    assertThat(result).isNotDone();
    reference.isRefusing = false;
    run(LONG);
    assertThat(result).isCompleted();
  }

  @Test
  void givenAPeerThatIsGone_whenTimePasses_thenItIsNotCalledAnyMore() {
    reference.isRefusing = true;
    announce(user("x"));
    run(Duration.ofMillis(500));
    a.host().disconnect(b.host().id());
    run(Duration.ofMillis(500));
    int called = reference.calls;
    run(LONG);
    assertThat(reference.calls).isEqualTo(called);
  }

  /** A subscriber is not known to have access. */
  @Test
  void givenAPeerOfOurKind_whenCalled_thenItIsSentNoValues() {
    reference.isOurs = true;
    announce(user("x"));
    run(Duration.ofSeconds(1));
    assertThat(reference.pushed).extracting(PushLog::below).containsExactly(List.of());
  }
}
