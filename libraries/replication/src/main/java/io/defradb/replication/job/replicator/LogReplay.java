package io.defradb.replication.job.replicator;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a new replicator read the log from its beginning, as after an outage, instead of the
 * existing documents by DocID. Each frame of the log is then decoded once, and the oldest documents
 * are confirmed first, so that retention need not wait for all. Not thread-safe.
 */
final class LogReplay {
  private static final int SAMPLES = 64;

  /** Skipping an entry takes about a sixth of the time that the order saves per document. */
  private static final int CREATIONS_MIN = SAMPLES / 4;

  private static final int STEP_ENTRIES = 50_000;

  private final PeerId peer;
  private long examinedSeq;
  private boolean isRuledOut;

  LogReplay(PeerId peer) {
    this.peer = peer;
  }

  /**
   * Returns an empty batch that examines a part of the log or rewinds the replicator; {@code null}
   * if it reads on as it is.
   */
  @Nullable PushBatch next(ReplicatorState state, Transaction transaction) {
    isRuledOut = isRuledOut || !isNew(state, transaction) || !isWorthwhile(state, transaction);
    if (isRuledOut) {
      return null;
    }
    // The log is pushed without the peer's own commits, which a peer with a new store lacks.
    Origin fromPeer = new Origin.Remote(peer.toString());
    try (LogReader.Entries entries = transaction.log().after(examinedSeq)) {
      isRuledOut =
          entries.stream().limit(STEP_ENTRIES).anyMatch(it -> it.origin().equals(fromPeer));
    }
    if (isRuledOut) {
      return null;
    }
    long newest = transaction.log().newestSeq();
    examinedSeq = Math.min(newest, examinedSeq + STEP_ENTRIES);
    UnaryOperator<ReplicatorState> progress =
        examinedSeq < newest ? UnaryOperator.identity() : current -> current.rewound(state);
    return new PushBatch(List.of(), progress, List.of(), List.of(), true);
  }

  /**
   * Returns whether nothing was pushed, and the log can stand for the documents. A policy lets the
   * push begin again with the peer's identity, and a collection's own chain must come last.
   */
  private boolean isNew(ReplicatorState state, Transaction transaction) {
    return state.docIds().isEmpty()
        && state.filters().values().stream().noneMatch(CollectionFilter::wasWhole)
        && state.collectionIds().stream()
            .allMatch(id ->
                !state.hasPushed(id)
                    && EarlierPush.read(transaction.local(), peer, id).isEmpty()
                    && transaction
                        .catalog()
                        .activeById(id)
                        .filter(it -> it.policy() == null && !it.isBranchable())
                        .isPresent());
  }

  /** Returns whether the log is long and complete, and has enough documents that are pushed. */
  private static boolean isWorthwhile(ReplicatorState state, Transaction transaction) {
    LogReader log = transaction.log();
    long newest = log.newestSeq();
    return newest > LogSegment.ENTRIES_MAX
        && log.oldestSeq() == 1
        && LongStream.rangeClosed(1, SAMPLES)
                .mapToObj(i -> log.record(newest * i / SAMPLES))
                .flatMap(record -> record.map(it -> it.entries().getFirst()).stream())
                .filter(entry -> isPushedCreation(entry, state, transaction))
                .count()
            >= CREATIONS_MIN;
  }

  private static boolean isPushedCreation(
      LogEntry entry, ReplicatorState state, Transaction transaction) {
    return entry.op() == LogEntry.Op.CREATE
        && state.collectionIds().contains(LoggedCollection.id(transaction, entry));
  }
}
