package io.defradb.fleet.service;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import java.util.Objects;

/**
 * On a hub, finds the commits of a revoked device that arrive late, usually from another hub. It
 * asks the device with the same name for a report, which makes that device fetch them. Not
 * thread-safe.
 */
final class LateCommits {
  /** A poll reads this many entries, and leaves further ones to the next poll. */
  private static final int ENTRIES_MAX = 100_000;

  private final Database database;
  private final Registry registry;
  private final RecordExchange exchange;

  /** A device that connects later fetches the commits by itself, so the start is not stored. */
  private long examinedSeq;

  LateCommits(Database database, Registry registry, RecordExchange exchange) {
    this.database = database;
    this.registry = registry;
    this.exchange = exchange;
    this.examinedSeq = database.read(transaction -> transaction.log().newestSeq());
  }

  void poll(FleetState state) {
    try (Transaction transaction = database.begin(true)) {
      long from = examinedSeq;
      long newest = transaction.log().newestSeq();
      boolean hasRevoked = !state.revocations().all().isEmpty();
      examinedSeq = hasRevoked ? Math.min(newest, from + ENTRIES_MAX) : newest;
      if (hasRevoked) {
        try (LogReader.Entries entries = transaction.log().after(from)) {
          entries.stream()
              .takeWhile(entry -> entry.seq() <= examinedSeq)
              .map(LogEntry::signer)
              .filter(Objects::nonNull)
              .distinct()
              .flatMap(signer -> registry.findSigner(signer).stream())
              .filter(signer -> state.isRevoked(signer.peer()))
              .flatMap(signer -> registry.named(signer.name()))
              .map(Member::peer)
              .forEach(exchange::requestReport);
        }
      }
    }
  }
}
