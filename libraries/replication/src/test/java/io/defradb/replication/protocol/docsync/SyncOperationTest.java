package io.defradb.replication.protocol.docsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class SyncOperationTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("b").publicKey());
  private static final int PLACES = 64;

  private final Queue<CompletableFuture<Void>> underWay = new ArrayDeque<>();

  /** Behaves like a node that accepts no more commits at a time. */
  private CompletionStage<Void> fetch(
      String collectionId, DocId docId, Cid head, PeerId from, List<Cid> below) {
    if (underWay.size() >= PLACES) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.BUSY, "too many commits are being received"));
    }
    var answer = new CompletableFuture<Void>();
    underWay.add(answer);
    return answer;
  }

  @Test
  void givenMoreDocumentsThanAreTakenAtATime_whenReported_thenAllAreFetchedOneAfterTheOther() {
    Map<DocId, List<Cid>> heads = new HashMap<>();
    for (int i = 0; i < 1000; i++) {
      var docId = new DocId(String.format("bae-00000000-0000-5000-8000-%012d", i));
      byte[] commit = docId.text().getBytes(StandardCharsets.UTF_8);
      heads.put(docId, List.of(Cid.of(Cid.DAG_CBOR, commit)));
    }
    var run = new SyncOperation("users", new ArrayList<>(heads.keySet()), this::fetch);
    run.answered(PEER, new SyncReply(heads, PEER.toString()).encode());
    while (!underWay.isEmpty()) {
      underWay.remove().complete(null);
    }
    assertThat(run.end()).isCompleted();
  }

  @Test
  void givenADocumentThatNoPeerHas_whenTheOthersHaveArrived_thenTheSyncFailsAndNamesIt() {
    var found = new DocId("bae-00000000-0000-5000-8000-000000000001");
    var absent = new DocId("bae-00000000-0000-5000-8000-000000000002");
    List<Cid> head = List.of(Cid.of(Cid.DAG_CBOR, new byte[] {1}));
    var run = new SyncOperation("users", List.of(found, absent), this::fetch);
    run.answered(PEER, new SyncReply(Map.of(found, head), PEER.toString()).encode());
    underWay.remove().complete(null);

    run.timeOut();

    assertThat(run.end().handle((done, failure) -> String.valueOf(failure)).join())
        .contains(absent.text());
  }
}
