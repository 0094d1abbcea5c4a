package io.defradb.libp2p.protocol.autonat;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import java.security.SecureRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lazily creates the separate libp2p host from which the AutoNAT server dials peers back to test
 * their reachability. That host has an identity of its own, because peers would otherwise use the
 * short connections of checks for other streams. Thread-safe.
 */
public final class CheckDialler {
  private final Supplier<NetworkHost> creator;
  private @Nullable NetworkHost host;

  CheckDialler(Supplier<NetworkHost> creator) {
    this.creator = creator;
  }

  /**
   * Creates a dialler with the transports of {@code main}.
   *
   * @param random generates the key of the identity
   */
  public static CheckDialler of(NetworkHost main, SecureRandom random) {
    return new CheckDialler(() -> {
      PrivateKey key = PrivateKey.generate(KeyType.ED25519, random);
      return main.withIdentity(key, new NoiseSecurity(key, random));
    });
  }

  synchronized NetworkHost host() {
    NetworkHost created = host;
    if (created == null) {
      created = creator.get();
      host = created;
    }
    return created;
  }
}
