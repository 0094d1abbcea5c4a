package io.defradb.replication.protocol.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.MemoryNode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fetches histories that are far larger than the memory for peers. */
@Tag("slow")
class BoundedFetchTest {
  private static final String SDL =
      "type Page { n: Int body: String } type Log @branchable { n: Int }";

  /** Buffers of 40 kB, and 200 tracked blocks. */
  private static final PeerMemory MEMORY = new PeerMemory(320_000, 2);

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final MemoryNode sender = new MemoryNode(hosts, "sender", SDL);
  private final Replica source = sender.replica();
  private final MemoryNode receiver =
      new MemoryNode(hosts, "receiver", replica(2), host -> KeySource.NONE, MEMORY);

  private static Replica replica(long seed) {
    return new Replica(SDL, WriteRandom.of(new Random(seed)), null);
  }

  private static void count(Replica replica, String type, DocId docId, int from, int times) {
    for (int n = from; n < from + times; n++) {
      replica.update(type, docId, "{\"n\":" + n + "}");
    }
  }

  private static void copy(Replica from, Replica to) {
    from.tips().forEach((tip, type) -> to.merge(type, tip, from.below(tip)));
  }

  private Cid tip() {
    return source.tips().keySet().iterator().next();
  }

  /** Pushes heads at the same time, and returns the virtual time. A round trip takes 20 ms. */
  private Duration push(String type, Collection<Cid> tips) {
    sender.connect(receiver);
    String collectionId = source.collectionId(type);
    long start = hosts.network().schedule().nanoTime();
    hosts.await(
        CompletableFuture.allOf(
            tips.stream()
                .map(tip -> sender.push(tip, receiver, collectionId).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
    return Duration.ofNanos(hosts.network().schedule().nanoTime() - start);
  }

  @Test
  void givenManyDocumentsWithLargeValues_whenPushedAtOnce_thenAllArrive() {
    for (int page = 0; page < 6; page++) {
      DocId docId = source.create("Page", "{\"n\":" + page + "}", EncryptionChoice.NONE);
      for (int save = 0; save < 10; save++) {
        source.update("Page", docId, "{\"body\":\"" + save + "x".repeat(50_000) + "\"}");
      }
    }

    push("Page", source.tips().keySet());

    assertThat(receiver.isEqualTo(sender)).isTrue();
    assertThat(receiver.pendingCommits()).isEmpty();
  }

  @Test
  void givenBranchesOfUnequalLengths_whenPushed_thenFewRoundTripsBringThem() {
    Replica other = replica(3);
    DocId docId = source.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    for (int round = 0; round < 5; round++) {
      copy(source, other);
      count(other, "Page", docId, -10, 2);
      count(source, "Page", docId, 1, 150);
      copy(other, source);
    }
    count(source, "Page", docId, 1, 1);

    assertThat(push("Page", Set.of(tip()))).isLessThan(Duration.ofSeconds(1));

    assertThat(receiver.isEqualTo(sender)).isTrue();
  }

  @Test
  void
      givenTheNewerHalfFromAnInterruptedFetch_whenANewHeadIsPushed_thenFewRoundTripsBringTheRest() {
    DocId docId = source.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    count(source, "Page", docId, 1, 400);
    Map<Cid, Bytes> older = source.below(tip());
    count(source, "Page", docId, 1, 400);
    Map<Cid, Bytes> stored = source.below(tip());
    stored.keySet().removeAll(older.keySet());
    PolicyMerges.queue(receiver.replica().database(), Runnable::run, InstantSource.system(), MEMORY)
        .pending()
        .keep(new MergeRequest(source.collectionId("Page"), docId, tip(), "peer", stored));
    count(source, "Page", docId, 1, 10);

    assertThat(push("Page", Set.of(tip()))).isLessThan(Duration.ofSeconds(1));

    assertThat(receiver.isEqualTo(sender)).isTrue();
  }

  @Test
  void givenAChainOfMoreDocumentsThanAreTracked_whenPushed_thenAllArrive() {
    var docIds = new DocId[300];
    for (int i = 0; i < docIds.length; i++) {
      docIds[i] = source.create("Log", "{\"n\":" + -i + "}", EncryptionChoice.NONE);
    }
    for (DocId docId : docIds) {
      count(source, "Log", docId, 1, 1);
    }
    List<Cid> heads =
        source
            .database()
            .read(
                it -> it.commits().collectionHeads(it.catalog().activeByName("Log").orElseThrow()));

    push("Log", heads);

    assertThat(receiver.isEqualTo(sender)).isTrue();
    assertThat(receiver.pendingCommits()).isEmpty();
  }
}
