package io.defradb.replication.sync;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.event.EventBus;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/** A started sync: its network services, its links to peers and its status. */
final class RunningSync implements Sync {
  private final SyncContext context;
  private final PeerLinks links;
  private final StatusReader status;
  private final StatusListeners listeners;
  private final EventBus.Subscription subscription;
  private final Runnable onClose;

  RunningSync(SyncContext context, List<Multiaddr> peers, EventBus events, Runnable onClose) {
    this.context = context;
    this.onClose = onClose;
    this.links = new PeerLinks(context, peers);
    this.status = new StatusReader(context, links);
    this.listeners = new StatusListeners(status, context.changes());
    this.subscription = events.subscribe(advanced -> context.changes().raise());
  }

  void start() {
    links.start();
  }

  @Override
  public SyncStatus status() {
    return status.read();
  }

  @Override
  public Registration onStatus(Consumer<? super SyncStatus> listener) {
    requireOpen();
    return listeners.add(listener);
  }

  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    new SyncWait(links, status, context.changes()).await(timeout);
  }

  @Override
  public String peerId() {
    return context.links().host().id().toString();
  }

  @Override
  public List<String> addresses() {
    Host host = context.links().host();
    return host.addresses().stream().map(address -> host.id().in(address).toString()).toList();
  }

  @Override
  public String digest(String collection) {
    requireOpen();
    try {
      return context
          .changes()
          .join(context.links().reports().digest(List.of(collection)))
          .get(0)
          .digest();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the thread was interrupted");
    }
  }

  private void requireOpen() {
    if (context.changes().isClosed()) {
      throw new IllegalStateException("the sync is closed");
    }
  }

  @Override
  public synchronized void close() {
    if (context.changes().isClosed()) {
      return;
    }
    subscription.close();
    links.close();
    try {
      status.close();
    } finally {
      context.changes().close();
      context.services().close();
      onClose.run();
    }
  }
}
