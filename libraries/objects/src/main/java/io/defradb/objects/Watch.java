package io.defradb.objects;

import io.defradb.api.PublicApi;

/**
 * A running listener of a query or of conflicts. It ends when it, its embedded database or its
 * client is closed.
 */
@PublicApi
public interface Watch extends AutoCloseable {
  /** Stops the listener, without waiting for a call that has begun. Idempotent. */
  @Override
  void close();
}
