/**
 * The persistent implementation of the ordered key-value store, backed by RocksDB. The entry point
 * is {@link io.defradb.storage.rocksdb.RocksDbStore}. RocksDB's types must not leave this package,
 * and it must not know what keys and values mean.
 */
@NullMarked
package io.defradb.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
