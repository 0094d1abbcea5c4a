package io.defradb.replication.protocol.keyexchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.crypto.X25519;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.FleetRules;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.push.KeySource;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.replication.service.ProtocolRegistry;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.replication.testing.TestGates;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeyExchangeTest {
  private static final String SDL = "type User { name: String n: Int @crdt(type: pncounter) }";
  private static final EncryptionChoice ENCRYPTED = new EncryptionChoice(true, Set.of("n"));
  private static final Duration PATIENCE = Duration.ofSeconds(8);

  private final MemoryHosts hosts = new MemoryHosts(1);

  /** A node that exchanges keys after {@link #join}. */
  private final class Node {
    final Replica replica;
    final MemoryNode node;
    private KeyExchange keys;
    private RequestReplyTopics topics;

    Node(String name) {
      replica = new Replica(SDL, WriteRandom.of(new Random(name.hashCode())), null);
      node = new MemoryNode(hosts, name, replica, host -> exchange(host, name));
    }

    private KeySource exchange(NetworkHost host, String name) {
      topics = topics(host, name);
      keys =
          new KeyExchange(
              replica.database(),
              topics,
              host.id(),
              "did:key:" + name,
              host.loop(),
              host.loop(),
              new Random(name.hashCode()));
      return keys;
    }

    Node join() {
      return join(OpenRules.DEFAULT);
    }

    Node join(PeerRules rules) {
      new ProtocolRegistry(
              node.host(), TestGates.of(replica, node.host(), Principal.ANONYMOUS, rules), topics)
          .serve(keys.server());
      return this;
    }

    List<PendingCommit> pendingCommits() {
      return node.pendingCommits();
    }

    boolean has(Cid key) {
      try (Transaction transaction = replica.database().begin(true)) {
        return transaction.merger().key(key) != null;
      }
    }
  }

  private static RequestReplyTopics topics(NetworkHost host, String name) {
    var pubSub =
        new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
    return new RequestReplyTopics(pubSub, host.id(), host.loop());
  }

  private static PeerRules withholdingFrom(String name) {
    var denied = PeerId.of(MemoryHosts.key(name).publicKey());
    Sharing sharing =
        (peer, collection) -> Optional.of(Sharing.UNFILTERED).filter(all -> !peer.equals(denied));
    return new FleetRules(sharing, Admission.OPEN, FlowSettings.DEFAULT, Members.NONE);
  }

  private boolean eventually(BooleanSupplier condition) {
    return hosts.network().schedule().runUntil(condition, PATIENCE);
  }

  private void settle() {
    hosts.network().schedule().runFor(Duration.ofSeconds(3));
  }

  @Test
  void givenAnEncryptedDocument_whenPushed_thenItsKeysAreFetchedAndItIsRead() {
    Node a = new Node("a").join();
    Node b = new Node("b").join();
    a.node.connect(b.node);
    settle();
    DocId docId = a.replica.create("User", "{\"name\":\"x\",\"n\":1}", ENCRYPTED);
    a.replica.update("User", docId, "{\"n\":5}");

    a.node.pushAll(b.node, "User");

    assertThat(eventually(() -> b.node.isEqualTo(a.node))).isTrue();
    assertThat(b.pendingCommits()).isEmpty();
    b.replica.update("User", docId, "{\"name\":\"from b\"}");
    b.node.pushAll(a.node, "User");
    assertThat(eventually(() -> a.node.isEqualTo(b.node))).isTrue();
    StoreAudit.run(b.replica.store(), b.replica.database());
  }

  @Test
  void givenManyEncryptedDocuments_whenPushedAtOnce_thenAllAreRead() {
    Node a = new Node("a").join();
    Node b = new Node("b").join();
    a.node.connect(b.node);
    settle();
    for (int i = 0; i < 90; i++) {
      a.replica.create("User", "{\"name\":\"x" + i + "\",\"n\":1}", ENCRYPTED);
    }
    String collectionId = b.replica.collectionId("User");
    List<CompletionStage<Void>> pushes = new ArrayList<>();
    a.replica.tips().keySet().forEach(tip -> pushes.add(a.node.push(tip, b.node, collectionId)));
    pushes.forEach(hosts::await);

    assertThat(eventually(() -> b.pendingCommits().isEmpty())).isTrue();
    assertThat(b.node.isEqualTo(a.node)).isTrue();
  }

  @Test
  void givenNobodyWithTheKey_whenItsHolderComesBeforeTheLimit_thenTheDocumentIsRead() {
    Node a = new Node("a");
    Node b = new Node("b").join();
    a.node.connect(b.node);
    a.replica.create("User", "{\"name\":\"x\"}", ENCRYPTED);
    a.node.pushAll(b.node, "User");
    settle();
    assertThat(b.pendingCommits())
        .singleElement()
        .extracting(PendingCommit::reason)
        .isEqualTo(PendingCommit.Reason.KEYS);

    a.join();

    assertThat(eventually(() -> b.node.isEqualTo(a.node))).isTrue();
  }

  /**
   * Otherwise documents that have waited for years would become readable at only a few per minute.
   */
  @Test
  void givenManyDocumentsThatWaited_whenTheirKeysCanBeHad_thenAllAreReadOneAfterTheOther() {
    Node a = new Node("a");
    Node b = new Node("b").join();
    a.node.connect(b.node);
    for (int i = 0; i < 150; i++) {
      a.replica.create("User", "{\"name\":\"x" + i + "\"}", ENCRYPTED);
    }
    a.node.pushAll(b.node, "User");
    hosts.network().schedule().runFor(Duration.ofMinutes(2)); // no further requests are sent
    assertThat(b.pendingCommits()).hasSize(150);
    a.join();
    settle();

    b.node.receiver().retryPendingCommits();

    assertThat(eventually(() -> b.pendingCommits().isEmpty())).isTrue();
    assertThat(b.node.isEqualTo(a.node)).isTrue();
  }

  @Test
  void givenAHolderThatMayNotAnswer_whenQueried_thenTheDocumentWaitsAndAskingEnds() {
    Node a = new Node("a").join(withholdingFrom("b"));
    Node b = new Node("b").join();
    Node c = new Node("c").join();
    a.node.connect(b.node);
    a.node.connect(c.node);
    settle();
    a.replica.create("User", "{\"name\":\"x\"}", ENCRYPTED);

    a.node.pushAll(b.node, "User");
    Set<Cid> keys = b.pendingCommits().get(0).missing();
    CompletableFuture<Boolean> end = b.keys.fetch(keys).toCompletableFuture();

    assertThat(hosts.await(end)).isFalse();
    assertThat(b.pendingCommits()).hasSize(1);
    assertThat(keys).noneMatch(b::has);
    a.node.pushAll(c.node, "User");
    assertThat(eventually(() -> c.node.isEqualTo(a.node))).isTrue();
  }

  @Test
  void givenAPeerThatLies_whenQueried_thenNothingOfItIsKeptAndTheTrueKeyIs() {
    Node a = new Node("a");
    Node b = new Node("b").join();
    NetworkHost dishonest = hosts.host("liar");
    Identify.serve(dishonest, MemoryHosts.key("liar"), "test", () -> Instant.EPOCH);
    var foreign = new EncryptionBlock(new DocId("bae-x"), null, Bytes.wrap(new byte[32]));
    Bytes forgedReply = Bytes.wrap(foreign.encode());
    int[] asked = {0};
    topics(dishonest, "liar")
        .join(
            KeyExchange.TOPIC,
            message -> {
              Bytes answer =
                  switch (asked[0]++) {
                    case 0 -> Bytes.hex("ff");
                    case 1 ->
                        sealed(
                            dishonest.id(),
                            dishonest.id(),
                            message.data(),
                            List.of(forgedReply, forgedReply, forgedReply));
                    case 2 ->
                        sealed(
                            b.node.host().id(),
                            dishonest.id(),
                            message.data(),
                            List.of(forgedReply));
                    default ->
                        sealed(
                            dishonest.id(), dishonest.id(), message.data(), List.of(forgedReply));
                  };
              return CompletableFuture.completedFuture(answer);
            });
    hosts.await(b.node.host().connect(MemoryHosts.addresses(dishonest)));
    a.node.connect(b.node);
    settle();
    a.replica.create("User", "{\"name\":\"x\"}", new EncryptionChoice(true, Set.of()));
    a.node.pushAll(b.node, "User");
    assertThat(eventually(() -> asked[0] > 4)).isTrue();
    assertThat(b.has(BlockCodec.cid(forgedReply.toArray()))).isFalse();
    assertThat(b.pendingCommits()).hasSize(1);

    a.join();

    assertThat(eventually(() -> b.node.isEqualTo(a.node))).isTrue();
    assertThat(b.has(BlockCodec.cid(forgedReply.toArray()))).isFalse();
  }

  private static Bytes sealed(PeerId as, PeerId self, Bytes message, List<Bytes> blocks) {
    KeyRequest request = KeyRequest.decode(message);
    byte[] privateKey = new byte[32];
    new Random(self.hashCode()).nextBytes(privateKey);
    KeySeal seal = KeySeal.ofResponder(privateKey, request.publicKey(), as);
    List<Bytes> sealed = blocks.stream().map(block -> seal.seal(new byte[12], block)).toList();
    Bytes publicKey = Bytes.wrap(X25519.publicKey(privateKey));
    return new KeyReply(sealed, sealed, publicKey).encode();
  }

  @Test
  void givenAKeyThatIsNotThere_whenRequested_thenTheRequesterLearnsWhy() {
    Node a = new Node("a").join();
    Node b = new Node("b").join();
    a.node.connect(b.node);
    settle();
    List<String> received = new ArrayList<>();
    Cid unknown = Cid.of(Cid.DAG_CBOR, new byte[] {1});
    Bytes request = new KeyFetchState("", Set.of(unknown), new Random(1)).request();

    b.topics.request(
        KeyExchange.TOPIC,
        request,
        new RequestReplyTopics.Listener() {
          @Override
          public void answered(PeerId peer, Bytes data) {
            received.add("answered");
          }

          @Override
          public void failed(PeerId peer, String error) {
            received.add(error);
          }
        });

    assertThat(eventually(() -> !received.isEmpty())).isTrue();
    assertThat(received).containsExactly("failed attempt to get encryption key");
  }
}
