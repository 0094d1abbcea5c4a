package io.defradb.replication.gate.changes;

import io.defradb.db.CommitReader.Tip;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.retention.removal.Footprint;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a large collection that a client has {@link Room} for. They are listed by
 * following the log, so the client later evicts the oldest documents first.
 *
 * @param seq the list begins after this entry
 * @param since the first commit of the list; {@code null} if no document is left out
 */
record LogWindow(long seq, @Nullable Cid since) {
  private static final LogWindow ALL = new LogWindow(0, null);
  private static final int MEASURED_MAX = 64;

  /** Fewer documents are not left out for their age. */
  private static final int OLD_MIN = 1_000;

  /**
   * Some of the listed documents, in a random order.
   *
   * @param weight the number of documents for which each stands
   */
  record Sample(List<Tip> tips, double weight) {}

  /** Returns empty if the sample fits a page, so that the documents are listed by DocID. */
  static Optional<LogWindow> of(Sample sample, Room room, Transaction transaction, Instant now) {
    if (sample.tips.size() <= PullRequest.DOCUMENTS_MAX) {
      return Optional.empty();
    }
    LogReader log = transaction.log();
    List<Tip> newestFirst =
        sample.tips.stream().sorted(Comparator.comparingLong(Tip::seq).reversed()).toList();
    int kept = newestFirst.size();
    if (room.bytes() > 0) {
      double fitting = room.bytes() / bytes(sample, log) / sample.weight;
      // The other half allows for the error of the sample, and for the client's own writes.
      kept = fitting < kept ? (int) Math.max(1, fitting / 2) : kept;
    }
    if (room.seconds() > 0 && room.seconds() < now.getEpochSecond()) {
      int young = countAfter(now.minusSeconds(room.seconds()), newestFirst, log);
      if ((newestFirst.size() - young) * sample.weight >= OLD_MIN) {
        kept = Math.min(kept, young + 1); // the sample lacks most documents between its own
      }
    }
    return Optional.of(
        kept == newestFirst.size() ? ALL : from(newestFirst.get(kept - 1), transaction));
  }

  private static LogWindow from(Tip first, Transaction transaction) {
    return first.heads().stream()
        .flatMap(head -> transaction.commits().entry(head).stream())
        .max(Comparator.comparingLong(LogEntry::seq))
        .map(entry -> new LogWindow(entry.seq() - 1, entry.cid()))
        .orElse(ALL);
  }

  /** Returns the least size of a document, so that nothing is left out which would fit. */
  private static double bytes(Sample sample, LogReader log) {
    return sample.tips.stream()
        .limit(MEASURED_MAX)
        .flatMap(tip -> log.record(tip.seq()).stream())
        .mapToLong(record -> Footprint.of(record, null).total())
        .average()
        .orElse(1);
  }

  private static int countAfter(Instant time, List<Tip> newestFirst, LogReader log) {
    int low = 0;
    int high = newestFirst.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (log.entry(newestFirst.get(middle).seq())
          .filter(it -> it.time().isBefore(time))
          .isEmpty()) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
