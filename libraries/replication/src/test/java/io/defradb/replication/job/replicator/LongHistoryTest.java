package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.dag.BlockCodec;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.replication.testing.PlainTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Pushes to a peer that fetches commit by commit. */
class LongHistoryTest {
  private final MemoryHosts hosts = new MemoryHosts(5);
  private final MemoryNode a = new MemoryNode(hosts, "a", "type User { name: String }");
  private final MemoryNode b = new MemoryNode(hosts, "b", "type User { name: String }");
  private final SilentTarget target = new SilentTarget();
  private final Replicators replicators = a.replicators(target);

  private record Push(PushLog log, Duration limit, CompletableFuture<Void> answer) {
    long height() {
      return BlockCodec.decode(log.block().toArray()).delta().priority();
    }
  }

  /** A target that responds when the test decides. */
  private static final class SilentTarget implements PlainTarget {
    private final List<Push> pushed = new ArrayList<>();
    private final List<Push> staged = new ArrayList<>();
    private final List<Push> merged = new ArrayList<>();
    private final Map<Cid, Collection<Cid>> awaited = new HashMap<>();
    private Map<DocId, List<Cid>> heads = Map.of();

    @Override
    public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
      var push = new Push(log, limit, new CompletableFuture<>());
      pushed.add(push);
      return push.answer().thenApply(done -> List.of());
    }

    @Override
    public CompletionStage<Void> stage(
        PeerId peer, PushLog log, Collection<Cid> last, Duration limit) {
      var push = new Push(log, limit, new CompletableFuture<>());
      staged.add(push);
      awaited.put(log.cid(), last);
      return push.answer();
    }

    @Override
    public CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit) {
      var push = new Push(log, limit, new CompletableFuture<>());
      merged.add(push);
      return push.answer();
    }

    @Override
    public CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds) {
      return CompletableFuture.completedFuture(heads);
    }

    @Override
    public CompletionStage<Void> awaitIdentified(PeerId peer) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean takesBlocks(PeerId peer) {
      return false;
    }

    static List<Long> heights(List<Push> pushes) {
      return pushes.stream().map(Push::height).toList();
    }

    /** The peer has requested the parts of every stage. */
    void endStages() {
      List.copyOf(staged).forEach(stage -> stage.answer().complete(null));
    }

    /** The peer reports that it has merged the last commits. */
    void merge() {
      PushLog last = merged.get(merged.size() - 1).log();
      heads = Map.of(last.docId(), List.of(last.cid()));
      merged.get(merged.size() - 1).answer().complete(null);
    }
  }

  @AfterEach
  void close() {
    replicators.close();
  }

  private DocId user(int updates) {
    DocId docId = a.replica().create("User", "{\"name\":\"u\"}", EncryptionChoice.NONE);
    update(docId, updates);
    return docId;
  }

  private void update(DocId docId, int updates) {
    for (int i = 0; i < updates; i++) {
      a.replica().update("User", docId, "{\"name\":\"" + i + "\"}");
    }
  }

  private void replicate() {
    replicators.set(MemoryHosts.addresses(b.host()), List.of("User"), List.of(), null, Map.of());
    run();
  }

  private void run() {
    hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(5));
  }

  /** Only a limited number of stages of a long history is sent at once. */
  private void endStages() {
    int pushed;
    do {
      pushed = target.staged.size();
      target.endStages();
      run();
    } while (target.staged.size() > pushed);
  }

  private PeerStatus status() {
    return replicators.status().get(0);
  }

  @Test
  void givenAHistory_whenPushed_thenStagesOfItAreSentAtOnceAndThenTheHead() {
    user(50);
    replicate();
    assertThat(SilentTarget.heights(target.staged))
        .containsExactly(2L, 6L, 10L, 14L, 18L, 22L, 26L, 30L, 34L, 38L, 42L, 46L, 50L);
    assertThat(target.pushed).isEmpty();
    endStages();
    assertThat(SilentTarget.heights(target.pushed)).containsExactly(51L);
  }

  /** A peer does not request the pushed commit itself, and needs the blocks sent with it. */
  @Test
  void givenStages_whenSent_thenTheyEndWithAllThatTheirCommitsBring() {
    user(13);
    replicate();
    assertThat(SilentTarget.heights(target.staged)).containsExactly(1L, 5L, 9L, 13L);
    for (Push stage : target.staged) {
      assertThat(target.awaited.get(stage.log().cid()))
          .containsAll(stage.log().parts())
          .doesNotContain(stage.log().cid());
    }
  }

  @Test
  void givenAShortHistory_whenPushed_thenItsHeadAloneIsSent() {
    user(11);
    replicate();
    assertThat(target.staged).isEmpty();
    assertThat(SilentTarget.heights(target.pushed)).containsExactly(12L);
  }

  @Test
  void givenManyUpdatesAtOnce_whenPushed_thenStagesAreOfThemOnly() {
    DocId docId = user(0);
    replicate();
    update(docId, 30);
    target.pushed.get(0).answer().complete(null);
    run();
    assertThat(SilentTarget.heights(target.staged))
        .containsExactly(2L, 6L, 10L, 14L, 18L, 22L, 26L, 30L);
    endStages();
    assertThat(SilentTarget.heights(target.pushed)).containsExactly(1L, 31L);
  }

  @Test
  void givenStagesThatFail_whenTheHeadIsAcknowledged_thenNothingIsPending() {
    user(60);
    replicate();
    target.staged.forEach(stage ->
        stage
            .answer()
            .completeExceptionally(
                new DefraException(ErrorCode.STREAM_RESET, "the peer cancelled the call")));
    run();
    assertThat(status().lastSuccess()).isNull();
    target.pushed.get(0).answer().complete(null);
    run();
    assertThat(status().owedDocuments()).isZero();
    assertThat(status().lastFailure()).isNull();
    assertThat(status().lastSuccess()).isNotNull();
  }

  @Test
  void givenALongHistory_whenItsStagesAreThere_thenThePeerNeedNotGoThroughIt() {
    user(300);
    replicate();
    endStages();
    assertThat(SilentTarget.heights(target.merged)).containsExactly(301L);
    assertThat(status().owedDocuments()).isEqualTo(1);
    target.merge();
    run();
    assertThat(target.pushed).isEmpty();
    assertThat(status().owedDocuments()).isZero();
    assertThat(status().lastFailure()).isNull();
  }

  @Test
  void givenAPeerThatDoesNotSayThatItMerged_whenPushed_thenItIsSentPatiently() {
    user(300);
    replicate();
    endStages();
    target.merged.get(0).answer().completeExceptionally(late());
    run();
    assertThat(SilentTarget.heights(target.pushed)).containsExactly(301L);
    assertThat(target.pushed.get(0).limit()).isGreaterThanOrEqualTo(Duration.ofMinutes(5));
    target.pushed.get(0).answer().complete(null);
    run();
    assertThat(status().owedDocuments()).isZero();
    assertThat(status().lastFailure()).isNull();
  }

  private static DefraException late() {
    return new DefraException(ErrorCode.PEER_TIMEOUT, "the peer has not merged the commit in time");
  }

  @Test
  void givenALongHistoryUnderWay_whenOthersAreWritten_thenTheyDoNotWait() {
    user(300);
    replicate();
    a.replica().create("User", "{\"name\":\"other\"}", EncryptionChoice.NONE);
    run();
    assertThat(SilentTarget.heights(target.pushed)).containsExactly(1L);
    target.pushed.get(0).answer().complete(null);
    run();
    assertThat(status().acknowledgedSeq()).isEqualTo(status().lastSeq());
    assertThat(replicators.list().get(0).isActive()).isTrue();
  }

  @Test
  void givenALongHistoryThatArrived_whenItIsUpdated_thenItsStagesAreNotSentAgain() {
    DocId docId = user(300);
    replicate();
    endStages();
    int stages = target.staged.size();
    target.merge();
    run();
    update(docId, 1);
    run();
    assertThat(target.staged).hasSize(stages);
    assertThat(SilentTarget.heights(target.merged)).containsExactly(301L, 302L);
  }

  /** Another node has pushed it, or this node before a restart. */
  @Test
  void givenALongHistoryThatThePeerHas_whenItIsPending_thenNothingIsSent() {
    DocId docId = user(300);
    target.heads = Map.of(docId, List.copyOf(a.replica().tips().keySet()));
    replicate();
    assertThat(target.staged).isEmpty();
    assertThat(target.merged).isEmpty();
    assertThat(status().owedDocuments()).isZero();
  }

  @Test
  void givenAVeryLongHistory_whenPushed_thenThePeerMayTakeAsLongAsItNeeds() {
    var pushItem = new PushItem("one", List.of(), List.of(), 5_000);
    assertThat(pushItem.timeoutMin()).isGreaterThan(Duration.ofMinutes(30));
  }
}
