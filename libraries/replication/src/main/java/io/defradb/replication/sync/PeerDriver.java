package io.defradb.replication.sync;

import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.address.Multiaddr;
import java.time.Duration;
import java.util.List;

/** Syncs with the peers that the application names, and with those that connect. */
final class PeerDriver implements SyncDriver {
  private final Signal changes;
  private final PeerLinks links;
  private final StatusReader status;

  PeerDriver(SyncContext context, List<Multiaddr> peers) {
    this.changes = context.changes();
    this.links = new PeerLinks(context, peers);
    this.status = new StatusReader(context, links);
  }

  void start() {
    links.start();
  }

  @Override
  public SyncStatus status() {
    return status.read();
  }

  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    new SyncWait(links, status, changes).await(timeout);
  }

  @Override
  public void close() {
    links.close();
    status.close();
  }
}
