package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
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
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubscriberNotifierTest {
  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Node teller = new Node("a");
  private final Node swift = new Node("b");
  private final Node slow = new Node("c");
  private final Node indifferent = new Node("d");
  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(5)), null);
  private final RecordedAudience audience = new RecordedAudience();
  private final SubscriberNotifier subscriberNotifier =
      new SubscriberNotifier(
          new CommitTopics(teller.topics, "", peer -> true), audience, teller.host.loop());

  private int created;

  private final class Node {
    final NetworkHost host;
    final RequestReplyTopics topics;

    Node(String name) {
      host = hosts.host(name);
      Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
      var pubSub =
          new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
      topics = new RequestReplyTopics(pubSub, host.id(), Runnable::run);
    }

    void follow() {
      topics.join("users", message -> CompletableFuture.completedFuture(Bytes.EMPTY));
    }
  }

  @BeforeEach
  void meet() {
    audience.slow(peer -> peer.equals(slow.host.id()));
    swift.follow();
    slow.follow();
    for (Node node : List.of(swift, slow, indifferent)) {
      hosts.await(teller.host.connect(MemoryHosts.addresses(node.host)));
    }
    run(3);
  }

  private void run(int seconds) {
    hosts.network().schedule().runFor(Duration.ofSeconds(seconds));
  }

  /** Returns the newest commit of a new document. */
  private PushLog commit(int updates) {
    String name = "user" + created++;
    DocId docId = replica.create("User", "{\"name\":\"" + name + "\"}", EncryptionChoice.NONE);
    for (int i = 0; i < updates; i++) {
      replica.update("User", docId, "{\"name\":\"" + i + "\"}");
    }
    return newest(docId);
  }

  private PushLog newest(DocId docId) {
    try (Transaction transaction = replica.database().begin(true)) {
      Cid head = transaction.commits().heads(docId).orElseThrow().composite().get(0);
      return new PushLog(docId, head, "users", teller.host.id(), transaction.commits().raw(head));
    }
  }

  @Test
  void givenACommitThatASlowPeerAsksFor_whenAnnounced_thenNobodyIsCalled() {
    PushLog log = commit(0);
    subscriberNotifier.notifySubscribers(log, true, true);
    run(1);
    audience.sendRequest(log.parts());
    run(60);
    assertThat(audience.calls()).isEmpty();
  }

  @Test
  void givenACommitThatASlowPeerDoesNotAskFor_whenAnnounced_thenItIsCalledAMomentLater() {
    PushLog log = commit(0);
    subscriberNotifier.notifySubscribers(log, true, true);
    run(1);
    assertThat(audience.calls()).isEmpty();
    run(2);
    assertThat(audience.calls()).containsExactly(new RecordedAudience.Call(slow.host.id(), log));
    assertThat(audience.isForgotten(log.parts())).isTrue();
  }

  /** No later commit brings a deletion that a peer has missed. */
  @Test
  void givenACommitWithoutParts_whenAnnounced_thenSlowPeersAreCalledAtOnce() {
    DocId docId = replica.create("User", "{\"name\":\"Bob\"}", EncryptionChoice.NONE);
    replica.delete("User", docId);
    PushLog log = newest(docId);
    assertThat(log.parts()).isEmpty();
    subscriberNotifier.notifySubscribers(log, true, true);
    hosts.network().schedule().runFor(Duration.ofMillis(10));
    assertThat(audience.calls()).containsExactly(new RecordedAudience.Call(slow.host.id(), log));
  }

  @Test
  void givenALongHistory_whenAnnounced_thenSlowPeersAreCalledAtOnce() {
    PushLog log = commit(200);
    subscriberNotifier.notifySubscribers(log, true, true);
    hosts.network().schedule().runFor(Duration.ofMillis(10));
    assertThat(audience.calls()).containsExactly(new RecordedAudience.Call(slow.host.id(), log));
  }

  @Test
  void givenACommitThatIsHeldBack_whenSent_thenAllWhoFollowAreCalled() {
    PushLog log = commit(0);
    subscriberNotifier.notifySubscribers(log, false, true);
    run(60);
    assertThat(audience.calls())
        .containsExactlyInAnyOrder(
            new RecordedAudience.Call(swift.host.id(), log),
            new RecordedAudience.Call(slow.host.id(), log));
  }

  /** A call makes any peer request the values. */
  @Test
  void givenAProtectedCommit_whenSent_thenSlowPeersAreNotCalled() {
    subscriberNotifier.notifySubscribers(commit(0), true, false);
    PushLog held = commit(0);
    subscriberNotifier.notifySubscribers(held, false, false);
    run(60);
    assertThat(audience.calls()).containsExactly(new RecordedAudience.Call(swift.host.id(), held));
  }
}
