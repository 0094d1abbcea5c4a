package io.defradb.engine;

import io.defradb.acp.PublicDocuments;
import io.defradb.acp.policy.PolicyParser;
import io.defradb.crypto.Signer;
import io.defradb.db.retention.Retention;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.KeyValueStore.Durability;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the database engine, including storage location, durability, encryption at
 * rest, commit signing and access control.
 *
 * @param durability of each commit
 * @param encryptionKey AES key of 16, 24 or 32 bytes; {@code null} = the store is not encrypted
 * @param signer signs commits; {@code null} = they are not signed
 * @param hasPolicies whether access policies and relationships can be added; stored ones always
 *     hold
 * @param policyParser reads access policies
 * @param filters compiles the filters of retention policies
 * @param afterLoad runs after a load of writes was flushed to disk
 */
public record EngineSettings(
    StoreLocation location,
    Durability durability,
    @Nullable Bytes encryptionKey,
    @Nullable Signer signer,
    boolean hasPolicies,
    PolicyParser policyParser,
    Retention.Filters filters,
    Runnable afterLoad,
    PublicDocuments publicDocuments) {

  /** Does not show the keys. */
  @Override
  public String toString() {
    return "EngineSettings[location=" + location + ", durability=" + durability + "]";
  }
}
