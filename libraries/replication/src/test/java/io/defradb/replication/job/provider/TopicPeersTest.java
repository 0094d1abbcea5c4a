package io.defradb.replication.job.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopicPeersTest {
  private final MemoryHosts hosts = new MemoryHosts(1);
  private final NetworkHost self = hosts.host("self");
  private final NetworkHost relay = hosts.host("relay");
  private final NetworkHost follower = hosts.host("follower");
  private final RecordedProviders providers = new RecordedProviders();
  private final Set<String> topics = new TreeSet<>();
  private final TopicPeers topicPeers = new TopicPeers(() -> topics, providers, self);

  private static Cid key(String topic) {
    return Cid.of(Cid.RAW, Bytes.utf8(topic).toArray());
  }

  @BeforeEach
  void connect() {
    hosts.await(self.connect(MemoryHosts.addresses(relay)));
  }

  @Test
  void givenASubscriberElsewhere_whenTheTopicIsJoined_thenItIsConnected() {
    providers.put(key("users"), MemoryHosts.addresses(follower));
    topics.add("users");
    topicPeers.search();
    hosts.network().schedule().runFor(Duration.ofSeconds(1));
    assertThat(providers.take()).containsExactly(key("users"));
    assertThat(self.connections()).extracting(Connection::remotePeer).contains(follower.id());
  }

  @Test
  void givenNoPeerThatStoresProviders_whenOneArrives_thenTheTopicIsAnnouncedToIt() {
    topics.add("users");
    providers.setPeers(0);
    topicPeers.search();
    assertThat(providers.take()).containsExactly(key("users"));
    providers.setPeers(1);
    topicPeers.search();
    assertThat(providers.take()).containsExactly(key("users"));
    topicPeers.search();
    assertThat(providers.take()).isEmpty();
  }

  @Test
  void givenManyTopics_thenAllAreAnnouncedStepByStepAndRepeatedLater() {
    for (int i = 0; i < 20; i++) {
      topics.add("topic" + i);
    }
    topicPeers.search();
    assertThat(providers.take()).hasSize(8);
    topicPeers.search();
    topicPeers.search();
    assertThat(providers.take()).hasSize(12);
    topicPeers.search();
    assertThat(providers.take()).isEmpty();
    hosts.network().schedule().runFor(Duration.ofMinutes(61));
    topicPeers.search();
    assertThat(providers.take()).hasSize(8);
  }
}
