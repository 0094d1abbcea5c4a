package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.MergeOutcome.KeyWaitFull;
import io.defradb.db.MergeOutcome.MissingKeys;
import io.defradb.db.Transaction;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The commits that wait for encryption keys are limited, and none of them is dropped. */
class KeyWaitLimitTest {
  private static final String SDL = "type User { name: String }";
  private static final MergeLimits EIGHT_COMMITS =
      new MergeLimits(100, 8, Long.MAX_VALUE, PeerMemory.ofProcess());

  private final Replica writer = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica reader = new Replica(SDL, WriteRandom.of(new Random(2)), null);
  private Instant now = Instant.EPOCH;
  private int created;

  private MergeQueue queue(MergeLimits limits) {
    return new PolicyMerges("").queue(reader.database(), Runnable::run, () -> now, limits);
  }

  private MergeRequest encrypted(String peer, int characters) {
    Set<Cid> tips = new HashSet<>(writer.tips().keySet());
    String json = "{\"name\":\"" + created++ + "x".repeat(characters) + "\"}";
    DocId docId = writer.create("User", json, new EncryptionChoice(true, Set.of()));
    Cid tip = writer.tips().keySet().stream().filter(tips::add).findFirst().orElseThrow();
    return new MergeRequest(writer.collectionId("User"), docId, tip, peer, writer.below(tip));
  }

  /** Submits ten commits, and returns the number of those that are stored. */
  private long submitTen(MergeQueue queue, String peer, int characters) {
    return Stream.generate(() -> queue.submit(encrypted(peer, characters)).join())
        .limit(10)
        .filter(MissingKeys.class::isInstance)
        .count();
  }

  @Test
  void givenPeersThatSendTooMany_whenTheyWait_thenEachGetsHalfOfWhatTheOthersLeave() {
    MergeQueue queue = queue(EIGHT_COMMITS);
    assertThat(submitTen(queue, "first", 1)).isEqualTo(4);
    assertThat(submitTen(queue, "second", 1)).isEqualTo(2);
    assertThat(submitTen(queue, "third", 1)).isOne();
    assertThat(queue.pending().expire(0)).isZero();
    assertThat(queue.pending().count()).isEqualTo(7);
  }

  @Test
  void givenLargeCommits_whenTheNodeRestarts_thenTheirBytesStillCount() {
    var limits = new MergeLimits(100, 1_000, 70_000, PeerMemory.ofProcess());
    assertThat(submitTen(queue(limits), "peer", 10_000)).isEqualTo(3);
    reader.restart();
    assertThat(submitTen(queue(limits), "peer", 10_000)).isZero();
  }

  @Test
  void givenABatchBeyondTheLimit_whenMerged_thenNothingOfTheRestIsStored() {
    List<MergeRequest> batch = Stream.generate(() -> encrypted("peer", 1)).limit(6).toList();
    List<Optional<MergeOutcome>> outcomes = queue(EIGHT_COMMITS).attemptAll(batch).join();
    assertThat(outcomes.subList(0, 4)).allMatch(one -> one.orElseThrow() instanceof MissingKeys);
    assertThat(outcomes.subList(4, 6)).allMatch(one -> one.orElseThrow() instanceof KeyWaitFull);
    assertThat(batch.get(5).fetched().keySet()).allMatch(cid -> reader.raw(cid) == null);
  }

  @Test
  void givenAFullShare_whenAWaitingCommitIsRepeatedAndThenApplied_thenItsPlaceIsFreed() {
    MergeQueue queue = queue(EIGHT_COMMITS);
    MergeRequest first = encrypted("peer", 1);
    queue.submit(first).join();
    assertThat(submitTen(queue, "peer", 1)).isEqualTo(3);

    var missing = (MissingKeys) queue.submit(first).join();
    try (Transaction source = writer.database().begin(true);
        Transaction target = reader.database().begin(false)) {
      missing.keys().forEach(key -> target.merger().keepKey(source.merger().key(key)));
      target.commit();
    }
    assertThat(queue.submit(first).join()).isInstanceOf(MergeOutcome.Applied.class);
    now = now.plusSeconds(1);
    assertThat(submitTen(queue, "peer", 1)).isOne();
  }
}
