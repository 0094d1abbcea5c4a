package io.defradb.replication.protocol.docsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.digest.MemoryHeads;
import io.defradb.replication.protocol.push.HeadFetcher;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerFetchTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("peer").publicKey());
  private static final int DOCUMENTS = 300;

  private final Random random = new Random(1);
  private final Replica replica = new Replica("type User { n: Int }", WriteRandom.of(random), null);
  private final Queue<CompletableFuture<Void>> underWay = new ArrayDeque<>();

  private List<FetchedDocument> fetch(int accepted) {
    return fetch(accepted, Runnable::run);
  }

  /** Fetches all documents while at most {@code accepted} are accepted at a time. */
  private List<FetchedDocument> fetch(int accepted, Executor workers) {
    List<DocumentHeads> documents =
        Stream.generate(() -> MemoryHeads.docId(random, 0, 0).text())
            .limit(DOCUMENTS)
            .map(
                id -> new DocumentHeads(id, List.of(MemoryHeads.cid(random).toString()), List.of()))
            .toList();
    HeadFetcher fetcher =
        (collectionId, docId, head, from, below) -> {
          if (underWay.size() >= accepted) {
            return CompletableFuture.failedFuture(new DefraException(ErrorCode.BUSY, "busy"));
          }
          var result = new CompletableFuture<Void>();
          underWay.add(result);
          return result;
        };
    try (var transaction = replica.database().begin(true)) {
      var collection = transaction.catalog().requireByName("User");
      var results =
          new PeerFetch(replica.database(), fetcher, workers, PEER, collection, documents)
              .run(Principal.ANONYMOUS)
              .toCompletableFuture();
      while (!results.isDone()) {
        underWay.remove().complete(null);
      }
      return results.join();
    }
  }

  @Test
  void givenOtherFetches_whenFewHeadsAreAccepted_thenTheRestWaits() {
    assertThat(fetch(3))
        .hasSize(DOCUMENTS)
        .extracting(FetchedDocument::state)
        .doesNotContain(FetchedDocument.State.FAILED);
  }

  @Test
  void givenABusyNode_whenNoHeadIsAccepted_thenTheResultsSaySo() {
    assertThat(fetch(0)).hasSize(DOCUMENTS).allMatch(FetchedDocument::isBusy);
  }

  @Test
  void givenNoFreeWorker_whenAHeadArrives_thenTheFetchEndsWithoutTheWaitingHeads() {
    int[] tasks = {0};
    Executor fullAtFirst =
        task -> {
          if (tasks[0]++ == 0) {
            throw new RejectedExecutionException("full");
          }
          task.run();
        };
    assertThat(fetch(3, fullAtFirst)).hasSize(DOCUMENTS).anyMatch(FetchedDocument::isBusy);
  }
}
