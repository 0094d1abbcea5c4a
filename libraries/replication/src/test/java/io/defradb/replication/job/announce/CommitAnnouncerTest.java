package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.schedule.Scheduler;
import io.defradb.storage.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitAnnouncerTest {
  private static final int DAG_CBOR = 0x71;
  private static final Principal OWNER =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final String POLICY =
      """
      {"name": "p", "resources": {"note": {
        "permissions": {"read": {"expr": "owner"}, "update": {"expr": "owner"},
                        "delete": {"expr": "owner"}},
        "relations": {"owner": {"types": ["actor"]}}}}}
      """;

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Replica replica =
      new Replica(
          new MemoryStore(),
          "type User { name: String age: Int }"
              + " type Note @policy(id: \"POLICY\", resource: \"note\") { text: String }",
          WriteRandom.of(new Random(1)),
          null,
          InstantSource.system(),
          new Replica.Protection(OWNER, POLICY));
  private final RecordedAudience audience = new RecordedAudience();
  private final List<PushLog> received = new ArrayList<>();

  private record Node(NetworkHost host, RequestReplyTopics topics) {}

  private Node node(String name) {
    NetworkHost host = hosts.host(name);
    Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
    var pubSub =
        new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
    return new Node(host, new RequestReplyTopics(pubSub, host.id(), Runnable::run));
  }

  @BeforeEach
  void meet() {
    Node teller = node("a");
    Node reader = node("b");
    for (String collection : List.of("User", "Note")) {
      reader.topics.join(
          replica.collectionId(collection),
          message -> {
            received.add(PushLog.decode(message.data()));
            return CompletableFuture.completedFuture(Bytes.EMPTY);
          });
    }
    hosts.await(teller.host.connect(MemoryHosts.addresses(reader.host)));
    settle();
    new CommitAnnouncer(
        replica.database(),
        new CommitTopics(teller.topics, "", peer -> true),
        teller.host.id(),
        replica.events(),
        new Scheduler(teller.host.loop(), teller.host.loop(), new Random(1)),
        audience);
  }

  private void settle() {
    hosts.network().schedule().runFor(Duration.ofSeconds(3));
  }

  private static List<Cid> parts(PushLog log) {
    Block commit = BlockCodec.decode(log.block().unsafeArray());
    return commit.links().stream().map(DagLink::cid).toList();
  }

  private static List<Cid> brought(PushLog log) {
    return log.below().stream().map(block -> Cid.of(DAG_CBOR, block.unsafeArray())).toList();
  }

  @Test
  void givenReadersOfOurKind_whenCommitted_thenItsFieldsComeWithIt() {
    DocId user = replica.create("User", "{\"name\":\"Bob\",\"age\":1}", EncryptionChoice.NONE);
    replica.update("User", user, "{\"age\":2}");
    settle();

    assertThat(received).hasSize(2);
    assertThat(received)
        .allSatisfy(log -> {
          assertThat(brought(log)).isNotEmpty();
          assertThat(brought(log)).containsExactlyInAnyOrderElementsOf(parts(log));
        });
  }

  @Test
  void givenLargeFields_whenCommitted_thenTheyAreLeftToBeRequested() {
    String great = "x".repeat(9_000);
    replica.create("User", "{\"name\":\"" + great + "\",\"age\":1}", EncryptionChoice.NONE);
    settle();

    assertThat(received).hasSize(1);
    assertThat(parts(received.get(0))).hasSize(2);
    assertThat(brought(received.get(0))).hasSize(1);
  }

  @Test
  void givenAReaderOfAnotherKind_whenCommitted_thenTheCommitComesAlone() {
    audience.slow(peer -> true);
    replica.create("User", "{\"name\":\"Bob\",\"age\":1}", EncryptionChoice.NONE);
    settle();

    assertThat(received).hasSize(1);
    assertThat(received.get(0).below()).isEmpty();
  }

  @Test
  void givenAPolicy_whenCommitted_thenNoValueIsSent() {
    replica.create(OWNER, "Note", "{\"text\":\"secret\"}", EncryptionChoice.NONE);
    settle();

    assertThat(received).hasSize(1);
    assertThat(received.get(0).below()).isEmpty();
  }

  @Test
  void givenAReaderThatMissesWhatItReceives_whenCommitted_thenOnlyWhatAllMayReadIsSentAgain() {
    audience.slow(peer -> true);
    replica.create(OWNER, "Note", "{\"text\":\"secret\"}", EncryptionChoice.NONE);
    replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    settle();

    assertThat(received).hasSize(2);
    assertThat(audience.logs())
        .extracting(PushLog::collectionId)
        .containsExactly(replica.collectionId("User"));
  }

  /** After a gossip message the peer would traverse the whole history. */
  @Test
  void givenALongHistoryAndASlowReader_whenCommitted_thenItIsCalledInstead() {
    DocId user = replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    settle();
    audience.slow(peer -> true);
    for (int i = 0; i < 200; i++) {
      replica.update("User", user, "{\"age\":" + i + "}");
    }
    settle();

    assertThat(received).noneMatch(PushLog::isLong);
    assertThat(audience.logs()).extracting(PushLog::height).contains(201L);
  }

  @Test
  void givenAPeerThatDoesNotSubscribe_whenCommitted_thenOnlyTheLogIsRead() {
    Node teller = node("c");
    hosts.await(teller.host.connect(MemoryHosts.addresses(node("d").host)));
    var database = new Counting(replica.database(), new AtomicInteger());
    new CommitAnnouncer(
        database,
        new CommitTopics(teller.topics, "", peer -> true),
        teller.host.id(),
        replica.events(),
        new Scheduler(teller.host.loop(), teller.host.loop(), new Random(1)),
        audience);

    replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    settle();

    assertThat(database.syncs()).hasValue(0);
  }

  /** A database that counts the transactions that wait for the disk. */
  private record Counting(Database database, AtomicInteger syncs) implements Database {
    @Override
    public Transaction beginSynced() {
      syncs.incrementAndGet();
      return database.beginSynced();
    }

    @Override
    public Transaction begin(boolean isReadOnly) {
      return database.begin(isReadOnly);
    }

    @Override
    public Transaction begin(Origin origin) {
      return database.begin(origin);
    }

    @Override
    public void close() {}
  }

  /** A database that fails to open a given number of transactions. */
  private record Busy(Database database, AtomicInteger left) implements Database {
    @Override
    public Transaction begin(boolean isReadOnly) {
      if (left.getAndUpdate(times -> Math.max(0, times - 1)) > 0) {
        throw new DefraException(ErrorCode.BUSY, "too many open transactions");
      }
      return database.begin(isReadOnly);
    }

    @Override
    public Transaction begin(Origin origin) {
      return database.begin(origin);
    }

    @Override
    public void close() {}
  }

  @Test
  void givenAStoreThatCannotBeRead_whenCommitted_thenItIsTriedAgainAfterPauses() {
    Node teller = node("c");
    var busy = new Busy(replica.database(), new AtomicInteger());
    new CommitAnnouncer(
        busy,
        new CommitTopics(teller.topics, "", peer -> true),
        teller.host.id(),
        replica.events(),
        new Scheduler(teller.host.loop(), teller.host.loop(), new Random(1)),
        audience);
    busy.left.set(1000);
    replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    settle();
    assertThat(busy.left.get()).isBetween(990, 999);
  }

  @Test
  void givenNoFreeWorker_whenTheLastChangeIsCommitted_thenItIsAnnouncedALittleLater() {
    Node teller = node("c");
    var refusals = new AtomicInteger(2);
    new CommitAnnouncer(
        replica.database(),
        new CommitTopics(teller.topics, "", peer -> true),
        teller.host.id(),
        replica.events(),
        new Scheduler(
            teller.host.loop(),
            task -> {
              if (refusals.getAndDecrement() > 0) {
                throw new RejectedExecutionException("full");
              }
              teller.host.loop().execute(task);
            },
            new Random(1)),
        audience);
    Node reader = node("d");
    List<PushLog> announced = new ArrayList<>();
    reader.topics.join(
        replica.collectionId("User"),
        message -> {
          announced.add(PushLog.decode(message.data()));
          return CompletableFuture.completedFuture(Bytes.EMPTY);
        });
    hosts.await(teller.host.connect(MemoryHosts.addresses(reader.host)));
    settle();
    DocId user = replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    settle();
    assertThat(announced).extracting(PushLog::docId).containsExactly(user);
  }

  @Test
  void givenARecordOfASink_whenCommitted_thenOneMessageHasBothCommits() {
    replica.ingest("User", "{\"name\":\"Bob\"}", "{\"age\":1}");
    settle();

    assertThat(received).hasSize(1);
    PushLog values = received.get(0);
    Cid key = BlockCodec.decode(values.block().unsafeArray()).heads().get(0);
    assertThat(brought(values)).hasSize(3).contains(key).containsAll(parts(values));
  }
}
