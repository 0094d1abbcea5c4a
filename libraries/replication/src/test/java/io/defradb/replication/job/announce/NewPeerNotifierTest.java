package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.gossipsub.Validator;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NewPeerNotifierTest {
  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Replica replica =
      new Replica(
          "type User { name: String } type Order { name: String }",
          WriteRandom.of(new Random(1)),
          null);
  private final RecordedAudience audience = new RecordedAudience();
  private final NetworkHost writer = hosts.host("writer");
  private final NetworkHost follower = hosts.host("follower");
  private GossipSub written;
  private GossipSub followed;
  private Duration passed = Duration.ZERO;

  @BeforeEach
  void start() {
    written = gossip(writer, "writer");
    followed = gossip(follower, "follower");
    InstantSource clock = () -> Instant.now().plus(passed);
    written.listen(
        new NewPeerNotifier(
            replica.database(),
            new CommitTopics(
                new RequestReplyTopics(written, writer.id(), Runnable::run), "", peer -> true),
            writer.id(),
            audience,
            Runnable::run,
            clock));
  }

  private static GossipSub gossip(NetworkHost host, String name) {
    Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
    return new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
  }

  private void follow(String topic) {
    followed.join(topic, Validator.ALL, message -> {});
  }

  private void meet() {
    hosts.await(writer.connect(MemoryHosts.addresses(follower)));
    settle();
  }

  private void settle() {
    hosts.network().schedule().runFor(Duration.ofSeconds(3));
  }

  private String create(String collection) {
    return replica.create(collection, "{\"name\":\"Bob\"}", EncryptionChoice.NONE).text();
  }

  @Test
  void givenAFollowerOnItsWay_whenItArrives_thenItIsCalledAboutWhatWasJustWritten() {
    follow(replica.collectionId("User"));
    String user = create("User");
    create("Order");
    meet();

    assertThat(audience.calls())
        .extracting(RecordedAudience.Call::peer, call -> call.log().chain())
        .containsExactly(tuple(follower.id(), user));
  }

  @Test
  void givenAFollowerOfOneDocument_whenItArrives_thenItIsCalledAboutThat() {
    String user = create("User");
    follow(user);
    meet();

    assertThat(audience.calls())
        .extracting(RecordedAudience.Call::peer, call -> call.log().chain())
        .containsExactly(tuple(follower.id(), user));
  }

  @Test
  void givenWhatWasWrittenLongBefore_whenAFollowerArrives_thenItIsNotCalled() {
    follow(replica.collectionId("User"));
    create("User");
    passed = Duration.ofSeconds(10);
    meet();

    assertThat(audience.calls()).isEmpty();
  }

  @Test
  void givenAConnectedPeer_whenItBeginsToFollow_thenItIsInformedFromThenOn() {
    follow("doc-sync");
    meet();
    create("User");
    follow(replica.collectionId("User"));
    settle();

    assertThat(audience.calls()).isEmpty();
  }
}
