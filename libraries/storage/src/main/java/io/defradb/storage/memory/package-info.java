/**
 * The in-memory implementation of the ordered key-value store, for tests and for {@code --store
 * memory}. The entry point is {@link io.defradb.storage.memory.MemoryStore}. This package must not
 * know what keys and values mean.
 */
@NullMarked
package io.defradb.storage.memory;

import org.jspecify.annotations.NullMarked;
