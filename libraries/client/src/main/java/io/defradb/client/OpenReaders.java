package io.defradb.client;

import io.defradb.objects.spi.ChangeReader;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the feed readers of a client's listeners, so that closing the client ends them.
 * Thread-safe.
 */
final class OpenReaders {
  private final Set<ChangeReader> readers = ConcurrentHashMap.newKeySet();

  /** The collection of each reader that resolves conflicts. */
  private final Map<ChangeReader, String> resolvers = new ConcurrentHashMap<>();

  private boolean isClosed;

  synchronized void add(ChangeReader reader) {
    if (isClosed) {
      throw new IllegalStateException("the client is closed");
    }
    readers.add(reader);
  }

  void remove(ChangeReader reader) {
    readers.remove(reader);
    resolvers.remove(reader);
  }

  void addResolver(ChangeReader reader, String collection) {
    resolvers.put(reader, collection);
  }

  boolean hasResolver(String collection) {
    return resolvers.containsValue(collection);
  }

  synchronized void close() {
    isClosed = true;
    readers.forEach(ChangeReader::close);
  }
}
