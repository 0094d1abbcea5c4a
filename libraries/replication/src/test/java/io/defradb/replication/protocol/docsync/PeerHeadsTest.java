package io.defradb.replication.protocol.docsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.Views;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.replication.service.ProtocolRegistry;
import io.defradb.replication.testing.TestGates;
import io.defradb.schedule.Scheduler;
import io.defradb.storage.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerHeadsTest {
  private static final DocId UNKNOWN = new DocId("bae-00000000-0000-5000-8000-000000000000");

  private static final Principal ANN =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final Replica.Protection PROTECTION =
      new Replica.Protection(
          ANN,
          "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner\"},"
              + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},"
              + "\"relations\":{\"owner\":{\"types\":[\"actor\"]}}}}}");

  private Principal known = Principal.ANONYMOUS;
  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Replica replica =
      new Replica(
          new MemoryStore(),
          "type User { name: String }"
              + " type Note @policy(id: \"POLICY\", resource: \"note\") { name: String }",
          WriteRandom.of(new Random(5)),
          null,
          InstantSource.system(),
          PROTECTION);
  private final DocId docId = replica.create("User", "{\"name\":\"u\"}", EncryptionChoice.NONE);
  private final NetworkHost requester = hosts.host("requester");
  private final NetworkHost holder = hosts.host("holder");
  private final PeerHeads heads =
      new PeerHeads(join(requester), new Scheduler(requester.loop(), Runnable::run, new Random(1)));

  /** Joins the topic. All hosts share one database, so their responses are equal. */
  private RequestReplyTopics join(NetworkHost host) {
    String name = host == requester ? "requester" : "holder";
    Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
    var pubSub =
        new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
    var topics = new RequestReplyTopics(pubSub, host.id(), Runnable::run);
    HeadFetcher fetcher =
        (collectionId, document, head, from, below) -> CompletableFuture.completedFuture(null);
    var sync =
        new DocumentSync(
            replica.database(),
            topics,
            host.id(),
            host::sinceProgress,
            fetcher,
            fetcher,
            new Scheduler(host.loop(), Runnable::run, new Random(1)));
    Views views = TestGates.of(replica, host, known).views();
    var gate =
        new Gate(
            replica.database(),
            views,
            peer -> CompletableFuture.completedFuture(known),
            host.loop());
    new ProtocolRegistry(host, gate, topics).serve(sync.server());
    return topics;
  }

  private void meet() {
    join(holder);
    hosts.await(requester.connect(MemoryHosts.addresses(holder)));
    run(3);
  }

  private void run(int seconds) {
    hosts.network().schedule().runFor(Duration.ofSeconds(seconds));
  }

  private Cid head() {
    return replica.tips().keySet().iterator().next();
  }

  private CompletableFuture<Map<DocId, List<Cid>>> request() {
    return heads.request(holder.id(), List.of(docId, UNKNOWN)).toCompletableFuture();
  }

  @Test
  void givenAPeerThatHasOneOfThem_whenQueried_thenItsHeadsAreSent() {
    meet();
    var answer = request();
    run(1);
    assertThat(answer).isCompletedWithValue(Map.of(docId, List.of(head())));
  }

  @Test
  void givenAProtectedDocument_whenQueried_thenItsReadersAloneReceiveItsHeads() {
    DocId secret = replica.create(ANN, "Note", "{\"name\":\"n\"}", EncryptionChoice.NONE);
    meet();
    var answer = heads.request(holder.id(), List.of(docId, secret)).toCompletableFuture();
    run(1);
    assertThat(answer.join()).containsOnlyKeys(docId);
    known = ANN;
    answer = heads.request(holder.id(), List.of(docId, secret)).toCompletableFuture();
    run(1);
    assertThat(answer.join()).containsOnlyKeys(docId, secret);
  }

  @Test
  void givenNobody_whenQueried_thenNothingIsKnownSecondsLater() {
    var answer = request();
    run(3);
    assertThat(answer).isCompletedWithValue(Map.of());
  }

  @Test
  void givenACommitThatIsMergedLater_whenAwaited_thenItIsSeen() {
    meet();
    Cid before = head();
    replica.update("User", docId, "{\"name\":\"v\"}");
    Cid newest = head();
    var gone = heads.await(holder.id(), docId, before, Duration.ofSeconds(1)).toCompletableFuture();
    var merged =
        heads.await(holder.id(), docId, newest, Duration.ofSeconds(1)).toCompletableFuture();
    run(5);
    assertThat(merged).isCompleted();
    assertThat(gone).isCompletedExceptionally();
  }
}
