package io.defradb.replication.erasure;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Asks the peers of a restored node for the orders that were issued after its backup. A peer that
 * does not respond in time passes them on when it connects.
 */
record RestoreCatchUp(Host host, Database database, Erasures erasures, JournalFollower follower) {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int ASKED_MAX = 16;

  /** Does nothing unless this is the first start after a restore. Blocks. */
  void run(Function<Transaction, List<PeerId>> sources) {
    List<PeerId> peers;
    try (Transaction transaction = database.begin(true)) {
      if (!new PeerRecords(transaction.local()).isRestored()) {
        return;
      }
      peers = sources.apply(transaction);
    }
    List<CompletableFuture<Boolean>> reads =
        peers.stream()
            .filter(peer -> host.isConnected(peer) || !host.peers().addresses(peer).isEmpty())
            .limit(ASKED_MAX)
            .map(this::read)
            .toList();
    long unread = peers.size() - reads.stream().filter(CompletableFuture::join).count();
    if (unread > 0) {
      LOG.atWarn()
          .addKeyValue("Peers", unread)
          .log(
              "The restored node has not reached some peers. It serves documents that were erased"
                  + " after its backup until they connect, or until `defradb client erase import`");
    }
    erasures.processor().applyWaiting(); // a peer's notice may have stored an order first
    erasures
        .processor()
        .write(
            transaction -> {
              new PeerRecords(transaction.local()).setRestored(false);
              return true;
            });
  }

  private CompletableFuture<Boolean> read(PeerId peer) {
    return host.connect(new PeerAddresses(peer, List.of()))
        .thenComposeAsync(connection -> follower.follow(peer), follower.workers())
        .handle((isSettled, failure) -> failure == null)
        .toCompletableFuture()
        .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
