package io.defradb.replication.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.testing.Vectors;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestReplyTopicsTest {
  private static final JsonNode VECTORS = Vectors.file("net/pubsub_rpc");
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final List<String> received = new ArrayList<>();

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
  }

  private RequestReplyTopics.Listener listener() {
    return new RequestReplyTopics.Listener() {
      @Override
      public void answered(PeerId peer, Bytes data) {
        received.add(HexFormat.of().formatHex(data.toArray()));
      }

      @Override
      public void failed(PeerId peer, String error) {
        received.add(error);
      }
    };
  }

  @Test
  void givenTheReferencesBytes_whenReadAndWritten_thenTheyAreTheSame() {
    Bytes request = Bytes.hex(VECTORS.get("request_data").asText());
    assertThat(TopicResponse.id(request)).isEqualTo(VECTORS.get("request_id").asText());
    for (JsonNode vector : VECTORS.get("responses")) {
      var response =
          new TopicResponse(
              vector.get("id").asText(),
              vector.get("err").asText(),
              Bytes.hex(vector.get("data").asText()));
      Bytes bytes = Bytes.hex(vector.get("bytes").asText());
      assertThat(response.encode()).isEqualTo(bytes);
      assertThat(TopicResponse.decode(bytes)).isEqualTo(response);
    }
  }

  @Test
  void givenNeighboursOnATopic_whenQueried_thenEachAnswersOrSaysWhyNot() {
    Node requester = new Node("a");
    Node willing = new Node("b");
    Node unable = new Node("c");
    requester.topics.join("t", message -> CompletableFuture.completedFuture(Bytes.EMPTY));
    willing.topics.join("t", message -> CompletableFuture.completedFuture(message.data()));
    unable.topics.join(
        "t",
        message ->
            CompletableFuture.failedFuture(
                new DefraException(ErrorCode.DOCUMENT_NOT_FOUND, "not here")));
    hosts.await(requester.host.connect(MemoryHosts.addresses(willing.host)));
    hosts.await(requester.host.connect(MemoryHosts.addresses(unable.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(3));

    requester.topics.request("t", Bytes.hex("cafe"), listener());

    assertThat(hosts.network().schedule().runUntil(() -> received.size() == 2, PATIENCE)).isTrue();
    assertThat(received).containsExactlyInAnyOrder("cafe", "not here");
  }

  @Test
  void givenMoreMessagesThanCanBeAnswered_whenTheyCome_thenTheRestIsDropped() {
    Node requester = new Node("a");
    Node slow = new Node("b");
    List<CompletableFuture<Bytes>> begun = new ArrayList<>();
    slow.topics.join(
        "t",
        message -> {
          var answer = new CompletableFuture<Bytes>();
          begun.add(answer);
          return answer;
        });
    requester.topics.join("t", message -> CompletableFuture.completedFuture(Bytes.EMPTY));
    hosts.await(requester.host.connect(MemoryHosts.addresses(slow.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(3));

    for (int i = 0; i < 1500; i++) {
      requester.topics.publish("t", Bytes.utf8("m" + i));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(5));
    assertThat(begun).hasSize(1024);
    assertThat(slow.topics.unanswered()).isEqualTo(1500 - 1024);
    begun.forEach(answer -> answer.complete(Bytes.EMPTY));
    requester.topics.publish("t", Bytes.utf8("later"));
    hosts.network().schedule().runFor(Duration.ofSeconds(5));
    assertThat(begun).hasSize(1025);
  }

  @Test
  void givenAHandlerThatThrows_whenQueried_thenTheRequesterLearnsWhyAndTheNextIsAnswered() {
    Node requester = new Node("a");
    Node fragile = new Node("b");
    requester.topics.join("t", message -> CompletableFuture.completedFuture(Bytes.EMPTY));
    fragile.topics.join(
        "t",
        message -> {
          if (message.data().equals(Bytes.hex("bad0"))) {
            throw new DefraException(ErrorCode.INVALID_CBOR, "malformed");
          }
          return CompletableFuture.completedFuture(message.data());
        });
    hosts.await(requester.host.connect(MemoryHosts.addresses(fragile.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(3));

    requester.topics.request("t", Bytes.hex("bad0"), listener());
    requester.topics.request("t", Bytes.hex("900d"), listener());

    assertThat(hosts.network().schedule().runUntil(() -> received.size() == 2, PATIENCE)).isTrue();
    assertThat(received).containsExactlyInAnyOrder("malformed", "900d");
  }

  @Test
  void givenARequestThatWasClosed_whenAnswered_thenNobodyIsCalled() {
    Node requester = new Node("a");
    Node willing = new Node("b");
    requester.topics.join("t", message -> CompletableFuture.completedFuture(Bytes.EMPTY));
    willing.topics.join("t", message -> CompletableFuture.completedFuture(message.data()));
    hosts.await(requester.host.connect(MemoryHosts.addresses(willing.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(3));

    requester.topics.request("t", Bytes.hex("01"), listener()).close();
    requester.topics.request("t", Bytes.hex("02"), listener());

    assertThat(hosts.network().schedule().runUntil(() -> !received.isEmpty(), PATIENCE)).isTrue();
    assertThat(received).containsExactly("02");
  }
}
