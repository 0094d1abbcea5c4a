package io.defradb.lens;

import org.jspecify.annotations.Nullable;

/**
 * An iterator over the JSON objects that enter or leave a lens, a WebAssembly transform for schema
 * migrations and views. Not thread-safe.
 */
@FunctionalInterface
public interface ItemSource {
  /**
   * Returns the next JSON object, or {@code null} if there is none at the moment; a later call may
   * return more.
   */
  byte @Nullable [] next();
}
