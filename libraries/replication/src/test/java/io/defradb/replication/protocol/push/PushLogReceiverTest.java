package io.defradb.replication.protocol.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.testing.MemoryNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PushLogReceiverTest {
  private static final String SDL = "type User { name: String n: Int @crdt(type: pncounter) }";
  private static final String BRANCHABLE = "type User @branchable { name: String }";

  private final MemoryHosts hosts = new MemoryHosts(1);

  private MemoryNode node(String name, String sdl) {
    return new MemoryNode(hosts, name, sdl);
  }

  @Test
  void givenALongHistory_whenItsHeadIsPushed_thenTheAnswerMeansThatAllOfItIsApplied() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"name\":\"x\",\"n\":1}", EncryptionChoice.NONE);
    for (int i = 0; i < 300; i++) {
      a.replica().update("User", docId, "{\"name\":\"x" + i + "\",\"n\":1}");
    }
    a.pushAll(b, "User");
    assertThat(b.replica().state()).isEqualTo(a.replica().state());
    assertThat(b.replica().heads()).isEqualTo(a.replica().heads());
    assertThat(b.pendingCommits()).isEmpty();
    StoreAudit.run(b.replica().store(), b.replica().database());
  }

  @Test
  void givenAHistoryOfMoreBlocksThanAreLookedAtAtATime_whenItsHeadIsFetched_thenAllOfItIsApplied() {
    var a = node("a", SDL);
    var replica = new Replica(SDL, WriteRandom.of(new Random(2)), null);
    var b = new MemoryNode(hosts, "b", replica, host -> KeySource.NONE, new PeerMemory(3 << 20, 2));
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"n\":1}", EncryptionChoice.NONE);
    for (int i = 0; i < 2_500; i++) {
      a.replica().update("User", docId, "{\"n\":1}");
    }
    Cid tip = a.replica().tips().keySet().iterator().next();
    String collectionId = replica.collectionId("User");
    hosts.await(
        b.receiver()
            .fetcher(Principal.ANONYMOUS)
            .fetchAndMerge(collectionId, docId, tip, a.host().id(), List.of()));
    assertThat(b.isEqualTo(a)).isTrue();
    StoreAudit.run(replica.store(), replica.database());
  }

  /** Returns virtual time; a round trip takes 20 ms. */
  private long millisToFetch(MemoryNode from, Cid tip, DocId docId, List<Cid> below) {
    var reader = node("reader" + below.size(), SDL);
    reader.connect(from);
    String collectionId = reader.replica().collectionId("User");
    long start = hosts.network().schedule().nanoTime();
    hosts.await(
        reader
            .receiver()
            .fetcher(Principal.ANONYMOUS)
            .fetchAndMerge(collectionId, docId, tip, from.host().id(), below));
    assertThat(reader.isEqualTo(from)).isTrue();
    return Duration.ofNanos(hosts.network().schedule().nanoTime() - start).toMillis();
  }

  @Test
  void givenAPeerThatAnswersBlockByBlock_whenAHistoryIsKnown_thenItIsFetchedSideBySide() {
    hosts.network().delay(Duration.ofMillis(10), Duration.ofMillis(10));
    var a = node("a", SDL);
    a.host().removeHandler(SubDags.PROTOCOL);
    DocId docId = a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    List<Cid> history = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      history.add(a.replica().tips().keySet().iterator().next());
      a.replica().update("User", docId, "{\"n\":1}");
    }
    Cid tip = a.replica().tips().keySet().iterator().next();

    assertThat(millisToFetch(a, tip, docId, List.of())).isGreaterThan(2_000);
    assertThat(millisToFetch(a, tip, docId, history)).isLessThan(500);
  }

  @Test
  void givenConcurrentEdits_whenPushedBothWays_thenBothAreEqual() {
    var a = node("a", BRANCHABLE);
    var b = node("b", BRANCHABLE);
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    a.pushAll(b, "User");
    a.replica().update("User", docId, "{\"name\":\"from a\"}");
    b.replica().update("User", docId, "{\"name\":\"from b\"}");
    a.pushAll(b, "User");
    b.pushAll(a, "User");
    assertThat(b.replica().state()).isEqualTo(a.replica().state());
    assertThat(b.replica().heads()).isEqualTo(a.replica().heads());
  }

  @Test
  void givenAnUnknownCollection_whenPushed_thenItIsRefusedWithItsText() {
    var a = node("a", SDL);
    var b = node("b", "type Other { x: Int }");
    a.connect(b);
    a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    Cid tip = a.replica().tips().keySet().iterator().next();
    Throwable failure = failure(a.push(tip, b, a.replica().collectionId("User")));
    assertThat(failure).hasMessageContaining("collection not found");
  }

  /**
   * The sender disconnects before its blocks were fetched. The commit stays pending until they are
   * available.
   */
  @Test
  void givenBlocksThatCannotBeHad_whenTheSenderComesBack_thenTheStoredCommitIsMet() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    Cid tip = a.replica().tips().keySet().iterator().next();
    var log =
        new PushLog(
            null, tip, b.replica().collectionId("User"), a.host().id(), a.replica().raw(tip));
    b.host().disconnect(a.host().id());
    a.host().close();
    Throwable failure = failure(b.receiver().receive(log, a.host().id()));
    assertThat(((DefraException) failure).code()).isEqualTo(ErrorCode.BLOCK_NOT_FOUND);
    assertThat(b.pendingCommits()).hasSize(1);

    var other = node("other", SDL);
    other.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    b.connect(other);
    b.receiver().retryPendingCommits();
    boolean isMet =
        hosts
            .network()
            .schedule()
            .runUntil(() -> b.pendingCommits().isEmpty(), Duration.ofMinutes(1));
    assertThat(isMet).isTrue();
    assertThat(b.replica().state()).isEqualTo(a.replica().state());
  }

  @Test
  void givenManyCommitsThatWaitForOnePeer_whenItComes_thenAllAreHadOneAfterTheOther() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    var other = node("other", SDL);
    String collectionId = b.replica().collectionId("User");
    PeerId from = a.host().id(); // which forwarded a commit without having its blocks
    for (int i = 0; i < 200; i++) {
      other.replica().create("User", "{\"name\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    for (Cid tip : other.replica().tips().keySet()) {
      var log = new PushLog(null, tip, collectionId, from, other.replica().raw(tip));
      var unused = b.receiver().receive(log, from);
    }
    hosts.network().schedule().runFor(Duration.ofMinutes(1));
    assertThat(b.pendingCommits()).hasSize(200);

    b.connect(other);
    b.receiver().retryPendingCommits();

    boolean isMet =
        hosts
            .network()
            .schedule()
            .runUntil(() -> b.receiver().countPendingCommits() == 0, Duration.ofMinutes(1));
    assertThat(isMet).isTrue();
    assertThat(b.isEqualTo(other)).isTrue();
  }

  /** A node that requests no keys stores every encrypted commit that it receives. */
  @Test
  void givenManyCommitsThatWaitForKeys_whenBlocksCanBeHadAgain_thenThoseAreFetchedAtOnce() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    for (int i = 0; i < 600; i++) {
      a.replica().create("User", "{\"name\":\"" + i + "\"}", new EncryptionChoice(true, Set.of()));
    }
    a.pushAll(b, "User");
    var other = node("other", SDL);
    DocId docId = other.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    Cid tip = other.replica().tips().keySet().iterator().next();
    String collectionId = b.replica().collectionId("User");
    var log = new PushLog(docId, tip, collectionId, a.host().id(), other.replica().raw(tip));
    failure(b.receiver().receive(log, a.host().id()));
    assertThat(b.receiver().countPendingCommits()).isEqualTo(601);

    b.connect(other);
    b.receiver().retryPendingCommits();

    boolean isMet =
        hosts
            .network()
            .schedule()
            .runUntil(() -> b.receiver().countPendingCommits() == 600, Duration.ofMinutes(1));
    assertThat(isMet).isTrue();
    assertThat(b.replica().tips()).containsOnlyKeys(tip);
  }

  /** Blocks without a link to them are not stored; the history is fetched block by block. */
  @Test
  void givenAPeerThatAnswersWithOtherBlocks_whenAHistoryIsPushed_thenOnlyTheHistoryIsStored() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    Bytes other = Bytes.hex("a16161f6");
    Bytes message = Bytes.hex("0504a16161f6"); // five bytes: a block of four
    a.host().removeHandler(SubDags.PACKED_PROTOCOL);
    a.host()
        .handle(
            List.of(SubDags.PROTOCOL),
            stream -> {
              stream.write(message);
              stream.closeWrite();
            });
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"name\":\"x\",\"n\":1}", EncryptionChoice.NONE);
    for (int i = 0; i < 20; i++) {
      a.replica().update("User", docId, "{\"n\":1}");
    }
    a.pushAll(b, "User");
    assertThat(b.isEqualTo(a)).isTrue();
    assertThat(b.replica().raw(BlockCodec.cid(other.unsafeArray()))).isNull();
    StoreAudit.run(b.replica().store(), b.replica().database());
  }

  /** Otherwise the peer would send all of it again. */
  @Test
  void givenAHistoryThatWaitsForItsKey_whenWhatFollowsIsRequested_thenThePeerIsInformedOfIt() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    List<String> requests = new ArrayList<>();
    a.host()
        .handle(
            List.of(SubDags.PACKED_PROTOCOL), stream -> stream.read(new Asked(stream, requests)));
    a.connect(b);
    DocId docId =
        a.replica().create("User", "{\"name\":\"0\"}", new EncryptionChoice(true, Set.of()));
    a.pushAll(b, "User");
    Cid waiting = a.replica().tips().keySet().iterator().next();
    a.replica().update("User", docId, "{\"name\":\"1\"}");
    a.replica().update("User", docId, "{\"name\":\"2\"}");
    a.pushAll(b, "User");
    assertThat(requests).hasSize(1);
    assertThat(requests.get(0)).endsWith(HexFormat.of().formatHex(waiting.toBytes()));
  }

  /** Records the requests and sends no response. */
  private static final class Asked extends MessageReader {
    private final Stream stream;
    private final List<String> requests;

    Asked(Stream stream, List<String> requests) {
      super(stream, 64 << 10);
      this.stream = stream;
      this.requests = requests;
    }

    @Override
    protected void message(Bytes message) {
      requests.add(HexFormat.of().formatHex(message.toArray()));
      stream.closeWrite();
    }

    @Override
    public void end() {}

    @Override
    public void failed(DefraException failure) {}
  }

  /** Sends its newest commits and then stops responding, so the commits below them never arrive. */
  private void tellAndFallSilent(MemoryNode silent, MemoryNode to) {
    silent.connect(to);
    hosts.network().schedule().runFor(Duration.ofSeconds(1));
    hosts.network().part("silent", "b");
    String collectionId = to.replica().collectionId("User");
    PeerId id = silent.host().id();
    for (Cid tip : silent.replica().tips().keySet()) {
      var log = new PushLog(null, tip, collectionId, id, silent.replica().raw(tip));
      var unused = to.receiver().receive(log, id);
    }
  }

  @Test
  void givenAPeerWhoseCommitsNeverEnd_whenAllPlacesAreTaken_thenThoseOfAnotherAreApplied() {
    var silent = node("silent", SDL);
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    for (int i = 0; i < 600; i++) {
      silent.replica().create("User", "{\"name\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    tellAndFallSilent(silent, b);
    assertThat(b.receiver().countOverloadRejections()).isPositive();
    a.replica().create("User", "{\"name\":\"x\",\"n\":1}", EncryptionChoice.NONE);
    a.pushAll(b, "User");
    assertThat(b.isEqualTo(a)).isTrue();
  }

  /** An announcement is not repeated. */
  @Test
  void givenMoreAnnouncementsThanAreReceivedAtATime_whenTheNodeIsIdle_thenItFetchesTheRest() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    for (int i = 0; i < 1_000; i++) {
      a.replica().create("User", "{\"name\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    PeerId from = a.host().id();
    for (Cid tip : a.replica().tips().keySet()) {
      var log =
          new PushLog(null, tip, b.replica().collectionId("User"), from, a.replica().raw(tip));
      var unused = b.receiver().receiveAnnounced(log.encode(), from, from);
    }
    assertThat(b.receiver().countOverloadRejections()).isPositive();
    hosts.network().schedule().runFor(Duration.ofMinutes(1));
    assertThat(b.isEqualTo(a)).isFalse();
    b.receiver().retryPendingCommits();
    hosts.network().schedule().runFor(Duration.ofMinutes(1));
    assertThat(b.isEqualTo(a)).isTrue();
  }

  @Test
  void givenACommitReportedByAPeerThatFellSilent_whenAnotherPushesIt_thenItIsAppliedAtOnce() {
    var silent = node("silent", SDL);
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    a.replica().update("User", docId, "{\"name\":\"y\"}");
    a.connect(silent);
    a.pushAll(silent, "User");
    tellAndFallSilent(silent, b);
    a.pushAll(b, "User");
    assertThat(b.isEqualTo(a)).isTrue();
  }

  private static Bytes block(Delta delta, List<DagLink> links) {
    return Bytes.wrap(BlockCodec.encode(new Block(delta, List.of(), links, null, null)));
  }

  /** It has no parents, but the priority of a commit with parents. */
  @Test
  void givenACommitThatIsWrongForever_whenItsLastBlockHasCome_thenNothingOfItIsKept() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    DocId docId = a.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    String id = b.replica().collectionId("User");
    Bytes field = block(new Delta.Lww(docId, "name", 1, id, Bytes.hex("6179")), List.of());
    Cid fieldCid = BlockCodec.cid(field.unsafeArray());
    Bytes commit =
        block(
            new Delta.Composite(docId, 5, id, Delta.Composite.ACTIVE),
            List.of(new DagLink("name", fieldCid)));
    Cid cid = BlockCodec.cid(commit.unsafeArray());
    PeerId from = a.host().id();
    failure(b.receiver().receive(new PushLog(docId, cid, id, from, commit), from));
    assertThat(b.pendingCommits()).hasSize(1);
    var whole = new PushLog(docId, cid, id, from, commit, List.of(field));
    Throwable failure = failure(b.receiver().receive(whole, from));
    assertThat(((DefraException) failure).code()).isEqualTo(ErrorCode.PEER_FAULT);
    b.receiver().retryPendingCommits();
    hosts.network().schedule().runFor(Duration.ofSeconds(1));
    assertThat(b.pendingCommits()).isEmpty();
    assertThat(b.replica().raw(cid)).isNull();
  }

  @Test
  void givenAMessageInAnothersName_whenReceived_thenItIsRefused() {
    var a = node("a", SDL);
    var b = node("b", SDL);
    a.connect(b);
    a.replica().create("User", "{\"name\":\"x\",\"n\":1}", EncryptionChoice.NONE);
    Cid tip = a.replica().tips().keySet().iterator().next();
    var forged =
        new PushLog(
            null, tip, b.replica().collectionId("User"), b.host().id(), a.replica().raw(tip));
    Throwable failure =
        failure(b.receiver().receiveAnnounced(forged.encode(), a.host().id(), a.host().id()));
    assertThat(((DefraException) failure).code()).isEqualTo(ErrorCode.PEER_FAULT);
    assertThat(b.replica().tips()).isEmpty();
  }

  private Throwable failure(CompletionStage<?> stage) {
    try {
      hosts.await(stage);
    } catch (CompletionException e) {
      return e.getCause();
    }
    throw new AssertionError("it did not fail");
  }
}
