package io.defradb.storage.rocksdb;

import io.defradb.storage.WriteBatch;

/**
 * Specifies how a store is opened if its write-ahead log has lost writes.
 *
 * @param bootId identifies the current boot of the machine; empty if unknown. After another boot,
 *     unsynced writes may be damaged
 * @param isAccepted whether the store is opened although acknowledged writes are missing
 * @param afterLoss is written first if the store is opened without a part of its log that was or
 *     may have been synced
 */
public record LossPolicy(String bootId, boolean isAccepted, WriteBatch afterLoss) {}
