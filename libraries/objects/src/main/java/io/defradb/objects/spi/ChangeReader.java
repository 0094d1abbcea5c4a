package io.defradb.objects.spi;

import java.util.List;
import java.util.Map;

/** Reads the change feed for one thread. Another thread may close it. */
public interface ChangeReader extends AutoCloseable {
  /**
   * Returns the next entries as JSON objects, or none after some time. After a failure, the next
   * call continues at the same position.
   *
   * @throws IllegalStateException if the database is closed
   */
  List<?> next() throws InterruptedException;

  /** Records that the application has seen or resolved the conflicts of an entry. */
  default void acknowledge(Map<?, ?> entry) {}

  /** Returns whether the reader or its database is closed. */
  boolean isClosed();

  @Override
  void close();
}
