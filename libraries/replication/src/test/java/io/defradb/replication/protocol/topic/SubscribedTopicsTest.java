package io.defradb.replication.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubscribedTopicsTest {
  private static final int TOPICS = 3;
  private static final int DOCUMENTS = 10;

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(1)), null);
  private final NetworkHost follower = hosts.host("follower");
  private final GossipSub followed = gossip(follower, "follower");
  private final NetworkHost writer = hosts.host("writer");
  private final GossipSub written = gossip(writer, "writer");
  private final List<String> docIds = new ArrayList<>();
  private RequestReplyTopics topics;
  private SubscribedTopics subscribed;

  private static GossipSub gossip(NetworkHost host, String name) {
    Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
    return new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
  }

  @BeforeEach
  void start() {
    for (int i = 0; i < DOCUMENTS; i++) {
      docIds.add(replica.create("User", "{\"name\":\"u" + i + "\"}", EncryptionChoice.NONE).text());
    }
    open(false);
    hosts.await(follower.connect(MemoryHosts.addresses(writer)));
  }

  private void open(boolean isAutomatic) {
    topics = new RequestReplyTopics(followed, follower.id(), Runnable::run);
    subscribed =
        new SubscribedTopics(
            replica.database(),
            new CommitTopics(topics, "", peer -> true),
            message -> CompletableFuture.completedFuture(Bytes.EMPTY),
            TOPICS,
            isAutomatic);
    subscribed.rejoin();
  }

  /** Returns the numbers of the documents to whose topics the follower subscribes. */
  private List<Integer> withTopic() {
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < DOCUMENTS; i++) {
      String topic = docIds.get(i);
      if (hosts
          .await(written.subscribers(List.of(topic)))
          .getOrDefault(topic, Set.of())
          .contains(follower.id())) {
        found.add(i);
      }
    }
    return found;
  }

  private void change(int number) {
    replica.update("User", new DocId(docIds.get(number)), "{\"name\":\"changed\"}");
  }

  @Test
  void givenManySubscribedDocuments_thenOnlyThoseUsedLastHaveATopic() {
    subscribed.documents().add(docIds);
    assertThat(subscribed.documents().names()).containsExactlyInAnyOrderElementsOf(docIds);
    assertThat(withTopic()).containsExactly(7, 8, 9);
  }

  @Test
  void givenADocumentWithoutTopic_whenItChanges_thenItReplacesTheOneUnusedForLongest() {
    subscribed.documents().add(docIds);
    change(8);
    change(2);
    subscribed.updateDocuments();
    assertThat(withTopic()).containsExactly(2, 8, 9);
  }

  @Test
  void givenARestart_thenTheDocumentsChangedLastHaveATopicAgain() {
    subscribed.documents().add(docIds);
    change(0);
    change(4);
    change(5);
    topics.close();
    open(false);
    assertThat(withTopic()).containsExactly(0, 4, 5);
  }

  @Test
  void givenAutomaticSubscriptions_thenTheDocumentsChangedLastHaveATopic() {
    topics.close();
    change(1);
    open(true);
    assertThat(withTopic()).containsExactly(1, 8, 9);
    assertThat(subscribed.documents().names()).isEmpty();
    change(2);
    subscribed.updateDocuments();
    assertThat(withTopic()).containsExactly(1, 2, 9);
  }

  @Test
  void givenAutomaticSubscriptions_whenTheCollectionIsSubscribed_thenItsDocumentsNeedNoTopic() {
    subscribed.collections().add(List.of("User"));
    topics.close();
    open(true);
    change(1);
    subscribed.updateDocuments();
    assertThat(withTopic()).isEmpty();
  }

  @Test
  void givenRemovedSubscriptions_whenUpdated_thenOthersTakeTheirTopics() {
    subscribed.documents().add(docIds);
    subscribed.documents().remove(docIds.subList(5, DOCUMENTS));
    assertThat(withTopic()).isEmpty();
    subscribed.updateDocuments();
    assertThat(withTopic()).hasSize(TOPICS).allMatch(number -> number < 5);
  }
}
