package io.defradb.fleet.service;

import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.identity.Identity;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys and settings of the node on which a fleet runs.
 *
 * @param peerKey the private key of the node's peer ID
 * @param identity signs the node's commits; {@code null} = none
 * @param keepsKeys whether the peer key lasts as long as the database
 * @param freeDiskBytes returns the free space of the store's disk; -1 if the store is in memory
 */
public record LocalNode(
    PrivateKey peerKey,
    @Nullable Identity identity,
    boolean keepsKeys,
    FleetKeys fleetKeys,
    LongSupplier freeDiskBytes) {
  /** Throws {@code INVALID_CONFIG} if the node would lose its membership at the next start. */
  void requireLastingKeys() {
    if (!keepsKeys) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "a member of a fleet needs a keyring, because its certificate names its peer key;"
              + " start it without --no-keyring");
    }
  }

  String did() {
    return identity == null ? "" : identity.did();
  }

  @Override
  public String toString() {
    return "LocalNode[identity=" + identity + "]";
  }
}
