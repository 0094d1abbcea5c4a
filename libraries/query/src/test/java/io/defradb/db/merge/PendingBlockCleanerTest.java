package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PendingBlockCleanerTest {
  private static final String SDL = "type User { name: String }";

  private final Replica a = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica b = new Replica(SDL, WriteRandom.of(new Random(2)), null);
  private final AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
  private final Database database = new Interrupted(b.database(), meanwhile);
  private final MergeQueue queue =
      PolicyMerges.queue(database, Runnable::run, InstantSource.system(), 10);

  /** Runs an action once before this node writes, which is before blocks are deleted. */
  private record Interrupted(Database database, AtomicReference<Runnable> meanwhile)
      implements Database {
    @Override
    public Transaction begin(boolean isReadOnly) {
      return database.begin(isReadOnly);
    }

    @Override
    public Transaction begin(Origin origin) {
      if (origin.equals(Origin.LOCAL)) {
        meanwhile.getAndSet(() -> {}).run();
      }
      return database.begin(origin);
    }

    @Override
    public void close() {}
  }

  /**
   * Sends {@code b} only the composite block of a new commit, and returns the request with the
   * remaining blocks.
   */
  private MergeRequest begin(EncryptionChoice encryption) {
    DocId docId = a.create("User", "{\"name\":\"x\"}", encryption);
    Cid tip = a.tips().keySet().iterator().next();
    Map<Cid, Bytes> rest = a.below(tip);
    Map<Cid, Bytes> first = Map.of(tip, rest.remove(tip));
    String collectionId = b.collectionId("User");
    queue.submit(new MergeRequest(collectionId, docId, tip, "peer", first)).join();
    return new MergeRequest(collectionId, docId, tip, "peer", rest);
  }

  /** A peer never sends a commit again after it was acknowledged. */
  @Test
  void givenACommitThatIsBeingForgotten_whenItsLastBlockComes_thenItIsKeptOrNotAcknowledged()
      throws Exception {
    MergeRequest last = begin(new EncryptionChoice(true, Set.of()));
    var outcome = new CompletableFuture<MergeOutcome>();
    meanwhile.set(() -> {
      new Thread(() -> outcome.complete(queue.submit(last).join())).start();
      outcome.copy().completeOnTimeout(null, 300, TimeUnit.MILLISECONDS).join();
    });
    assertThat(queue.pending().expire(0)).isEqualTo(1);

    boolean isAcknowledged = outcome.get(1, TimeUnit.MINUTES) instanceof MergeOutcome.MissingKeys;
    assertThat(b.raw(last.cid()) != null).isEqualTo(isAcknowledged);
  }

  /** Blocks without a pending commit would never be found or deleted. */
  @Test
  void givenACommitThatIsBeingForgotten_whenMoreIsKeptForIt_thenItIsWantedAgain() throws Exception {
    MergeRequest more = begin(EncryptionChoice.NONE);
    var keeper = new Thread(() -> queue.pending().keep(more));
    meanwhile.set(() -> {
      keeper.start();
      while (keeper.isAlive() && keeper.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
    });
    assertThat(queue.pending().expire(0)).isEqualTo(1);
    keeper.join();

    assertThat(more.fetched().keySet()).isNotEmpty().allMatch(cid -> b.raw(cid) != null);
    assertThat(queue.pending().all()).extracting(PendingCommit::cid).containsExactly(more.cid());
  }
}
