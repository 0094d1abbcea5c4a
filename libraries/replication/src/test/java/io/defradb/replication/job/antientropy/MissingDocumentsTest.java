package io.defradb.replication.job.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.Schedule;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.MemoryHeads;
import io.defradb.replication.job.antientropy.MissingDocuments.Fetched;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class MissingDocumentsTest {
  private static final PeerId ONE = PeerId.of(MemoryHosts.key("one").publicKey());
  private static final PeerId OTHER = PeerId.of(MemoryHosts.key("other").publicKey());

  private final Random random = new Random(1);
  private final Replica replica = new Replica("type User { n: Int }", WriteRandom.of(random), null);
  private final Schedule loop = new Schedule();
  private final List<Request> requests = new ArrayList<>();
  private final MissingDocuments missing =
      new MissingDocuments(
          replica.database(),
          (peer, collection, documents) -> {
            var request = new Request(peer, documents, new CompletableFuture<>());
            requests.add(request);
            return request.response;
          },
          Runnable::run,
          loop);

  /** A request to a peer, which responds when the test says so. */
  private record Request(
      PeerId peer,
      List<DocumentHeads> documents,
      CompletableFuture<List<FetchedDocument>> response) {
    void end(FetchedDocument.State state, boolean isBusy) {
      response.complete(
          documents.stream()
              .map(next -> new FetchedDocument(next.docId(), state, "", isBusy))
              .toList());
    }
  }

  private ChainHeads chain() {
    return new ChainHeads(MemoryHeads.docId(random, 0, 0), List.of(MemoryHeads.cid(random)));
  }

  private CompletionStage<Fetched> fetch(PeerId peer, ChainHeads... chains) {
    return missing.fetch(peer, replica.collectionId("User"), List.of(chains));
  }

  @Test
  void givenADocumentUnderWay_whenAnotherPeerHasIt_thenItIsRequestedThereOnlyAfterAFailure() {
    ChainHeads common = chain();
    ChainHeads more = chain();
    fetch(ONE, common);
    var other = fetch(OTHER, common, more).toCompletableFuture();
    assertThat(requests).hasSize(2);
    assertThat(requests.get(1).documents)
        .extracting(DocumentHeads::docId)
        .containsExactly(more.docId().text());
    requests.get(1).end(FetchedDocument.State.APPLIED, false);
    assertThat(other.join().now().documents()).isEqualTo(1); // it does not wait for the first peer
    assertThat(requests).hasSize(2);
    requests.get(0).end(FetchedDocument.State.FAILED, false);
    assertThat(requests).hasSize(3);
    assertThat(requests.get(2).peer).isEqualTo(OTHER);
    requests.get(2).end(FetchedDocument.State.APPLIED, false);
    assertThat(other.join().total().toCompletableFuture().join().documents()).isEqualTo(2);
  }

  @Test
  void givenAPeerThatTakesLong_whenAnotherOneHasTheDocument_thenItIsRequestedThere() {
    ChainHeads document = chain();
    fetch(ONE, document);
    fetch(OTHER, document);
    assertThat(requests).hasSize(1);
    loop.runFor(Duration.ofMinutes(2));
    assertThat(requests).extracting(Request::peer).containsExactly(ONE, OTHER);
  }

  @Test
  void givenARequestThatNamesADocumentTwice_thenItIsFetchedOnce() {
    ChainHeads document = chain();
    fetch(ONE, document, document);
    requests.get(0).end(FetchedDocument.State.FAILED, false);
    assertThat(requests).hasSize(1);
  }

  @Test
  void givenABusyNode_thenADocumentIsNeverGivenUp() {
    ChainHeads document = chain();
    for (int i = 0; i < 20; i++) {
      var fetched = fetch(ONE, document).toCompletableFuture();
      assertThat(requests).hasSize(i + 1);
      requests.get(i).end(FetchedDocument.State.FAILED, true);
      assertThat(fetched.join().now().isBusy()).isTrue();
    }
  }

  @Test
  void givenADocumentThatCannotBeApplied_thenItIsGivenUpUntilAPeerConnects() {
    ChainHeads document = chain();
    for (int i = 0; i < 10; i++) {
      fetch(ONE, document);
      requests.forEach(next -> next.end(FetchedDocument.State.FAILED, false));
    }
    assertThat(requests).hasSize(5);
    missing.retryFailed();
    fetch(ONE, document);
    assertThat(requests).hasSize(6);
  }
}
