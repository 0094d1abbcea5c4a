package io.defradb.replication.protocol.docsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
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
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.replication.service.ProtocolRegistry;
import io.defradb.replication.testing.TestGates;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class DocumentSyncTest {
  private final MemoryHosts hosts = new MemoryHosts(1);
  private CompletionStage<Void> fetched = CompletableFuture.completedFuture(null);

  private final class Node {
    final NetworkHost host;
    final Replica replica =
        new Replica("type User { name: String }", WriteRandom.of(new Random(5)), null);
    final DocumentSync sync;

    Node(String name) {
      host = hosts.host(name);
      Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
      var pubSub =
          new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
      HeadFetcher fetcher = (collectionId, docId, head, from, below) -> fetched;
      var topics = new RequestReplyTopics(pubSub, host.id(), Runnable::run);
      sync =
          new DocumentSync(
              replica.database(),
              topics,
              host.id(),
              host::sinceProgress,
              fetcher,
              fetcher,
              new Scheduler(host.loop(), Runnable::run, new Random(1)));
      new ProtocolRegistry(host, TestGates.of(replica, host, Principal.ANONYMOUS), topics)
          .serve(sync.server());
    }
  }

  private final Node requester = new Node("requester");
  private final Node holder = new Node("holder");
  private final DocId docId =
      holder.replica.create("User", "{\"name\":\"u\"}", EncryptionChoice.NONE);

  private void run(Duration time) {
    hosts.network().schedule().runUntil(() -> false, time);
  }

  private CompletionStage<Void> sendRequest() {
    return requester.sync.sync("users", List.of(docId), Duration.ofSeconds(20));
  }

  @Test
  void givenAPeerThatComesWhileDocumentsAreRequested_whenItHasThem_thenTheyAreHad() {
    CompletionStage<Void> synced = sendRequest();
    run(Duration.ofSeconds(2));
    assertThat(synced.toCompletableFuture()).isNotDone();
    hosts.await(requester.host.connect(MemoryHosts.addresses(holder.host)));
    run(Duration.ofSeconds(6));
    assertThat(synced.toCompletableFuture()).isCompleted();
  }

  /**
   * The reference returns the heads of a document to every peer, but the blocks only to readers.
   */
  @Test
  void givenADocumentThatIsKeptBack_whenQueried_thenThatIsNoSuccess() {
    fetched =
        CompletableFuture.failedFuture(
            new DefraException(ErrorCode.BLOCK_NOT_FOUND, "ipld: could not find it"));
    hosts.await(requester.host.connect(MemoryHosts.addresses(holder.host)));
    CompletionStage<Void> synced = sendRequest();
    run(Duration.ofSeconds(21));
    assertThatThrownBy(() -> synced.toCompletableFuture().join())
        .hasMessageContaining("ipld: could not find it");
  }

  @Test
  void givenNobody_whenQueried_thenItEndsAtTheTimeOut() {
    CompletionStage<Void> synced = sendRequest();
    run(Duration.ofSeconds(21));
    assertThatThrownBy(() -> synced.toCompletableFuture().join())
        .hasMessageContaining("timeout while syncing doc");
  }
}
