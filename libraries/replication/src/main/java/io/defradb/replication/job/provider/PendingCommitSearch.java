package io.defradb.replication.job.provider;

import io.defradb.dag.BlockCodec;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Host;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches the DHT for peers that have the missing blocks of commits waiting to be merged, and
 * connects to those peers. It searches only after the connected peers could not supply the blocks.
 * The new connection then causes a retry. For one thread at a time.
 */
public final class PendingCommitSearch {
  /** Maximum number of commits searched by one call. */
  private static final int COMMITS_MAX = 4;

  /** Number of commits searched even if they are stored: the pending one and the next below it. */
  private static final int NEAREST = 3;

  /** Maximum number of commits searched for a pending one, itself included. */
  private static final int CHAIN_MAX = 5;

  /** Maximum number of stored commits that are read to find the missing ones below them. */
  private static final int READ_MAX = 2_000;

  private static final int PROVIDERS_MAX = 4;

  /** Time in which the present peers can provide a commit. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Database database;
  private final MergeQueue merges;
  private final BlockProviders providers;
  private final Host host;
  private final InstantSource clock;
  private @Nullable PendingCommit last;

  public PendingCommitSearch(
      Database database,
      MergeQueue merges,
      BlockProviders providers,
      Host host,
      InstantSource clock) {
    this.database = database;
    this.merges = merges;
    this.providers = providers;
    this.host = host;
    this.clock = clock;
  }

  /** Searches for the next pending commits. Call it periodically. Reads the store. */
  public void search() {
    List<PendingCommit> next =
        merges.pending().list(PendingCommit.Reason.BLOCKS, last, COMMITS_MAX);
    last = next.size() < COMMITS_MAX ? null : next.getLast();
    for (PendingCommit commit : next) {
      if (!commit.since().plus(PATIENCE).isAfter(clock.instant())) {
        chain(commit).forEach(this::connectProviders);
      }
    }
  }

  /**
   * Returns the commit, the next ones below it, and the missing ones at which its stored history
   * ends. A peer that has one of them usually has all below it.
   */
  private Set<Cid> chain(PendingCommit commit) {
    Set<Cid> chain = new LinkedHashSet<>();
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(List.of(commit.cid()));
    try (Transaction transaction = database.begin(true)) {
      while (!open.isEmpty() && chain.size() < CHAIN_MAX && seen.size() < READ_MAX) {
        Cid cid = open.remove();
        if (seen.add(cid) && !transaction.merger().isApplied(cid)) {
          Bytes bytes = transaction.commits().raw(cid);
          if (bytes == null || chain.size() < NEAREST) {
            chain.add(cid);
          }
          if (bytes != null) {
            open.addAll(parents(bytes));
          }
        }
      }
    }
    return chain;
  }

  private static List<Cid> parents(Bytes commit) {
    try {
      return BlockCodec.decode(commit.unsafeArray()).heads();
    } catch (DefraException malformed) { // it was stored before it was validated
      return List.of();
    }
  }

  private void connectProviders(Cid cid) {
    var _ =
        providers.providers(cid, PROVIDERS_MAX).thenAccept(found -> found.forEach(host::connect));
  }
}
