package io.defradb.event;

import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Notifies in-process listeners that the node's change log has new entries or that its collection
 * definitions have changed. Listeners run on the committing thread and must return at once: they
 * may only wake other threads, and never read or write. Thread-safe.
 */
public final class EventBus {
  private final CopyOnWriteArrayList<Consumer<LogAdvanced>> listeners =
      new CopyOnWriteArrayList<>();

  public void publish(LogAdvanced event) {
    for (Consumer<LogAdvanced> listener : listeners) {
      listener.accept(event);
    }
  }

  /** Adds a listener until the returned subscription is closed. */
  public Subscription subscribe(Consumer<LogAdvanced> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** An active subscription. Closing it is idempotent. */
  public interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
