package io.defradb.replication.job.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.NoopPubSub;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscribedDocumentPagesTest {
  private final Replica replica =
      new Replica(
          "type A { name: String } type B { name: String } type C { name: String }",
          WriteRandom.of(new Random(1)),
          null);
  private final SubscribedTopics topics =
      new SubscribedTopics(
          replica.database(),
          new CommitTopics(
              new RequestReplyTopics(
                  new NoopPubSub(), PeerId.of(MemoryHosts.key("a").publicKey()), Runnable::run),
              "",
              peer -> true),
          message -> CompletableFuture.completedFuture(Bytes.EMPTY),
          100,
          false);

  private List<DocId> create(String collection, int count) {
    List<DocId> created = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      created.add(replica.create(collection, "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE));
    }
    return created;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 7, 14, 15, 100})
  void givenSubscriptions_whenAllPagesAreRead_thenEachDocumentIsInOneOfThem(int max) {
    List<DocId> ofCollections = create("A", 4);
    ofCollections.addAll(create("B", 7));
    List<DocId> single = create("C", 5).subList(0, 3);
    topics.collections().add(List.of("A", "B"));
    topics.documents().add(single.stream().map(DocId::text).toList());
    assertPages(max, false, single);
    assertPages(max, true, ofCollections);
  }

  private void assertPages(int max, boolean isOfCollections, List<DocId> expected) {
    var pages = new SubscribedDocumentPages(max, isOfCollections);
    for (int pass = 0; pass < 2; pass++) {
      List<DocId> found = new ArrayList<>();
      do {
        try (Transaction transaction = replica.database().begin(true)) {
          List<DocId> page = pages.next(transaction);
          assertThat(page).hasSizeLessThanOrEqualTo(max);
          found.addAll(page);
        }
      } while (!pages.isAtStart());
      assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    }
  }
}
