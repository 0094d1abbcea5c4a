package io.defradb.db;

import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/** Checks each commit from a peer before it is applied, or stored to wait for a key. */
@FunctionalInterface
public interface CommitGate {
  /**
   * Rejects a commit by throwing.
   *
   * @param signer the DID of the verified signature; {@code null} if the commit is not signed
   */
  void check(CollectionVersion collection, @Nullable String signer);
}
