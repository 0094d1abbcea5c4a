package io.defradb.libp2p.protocol.bitswap;

import java.util.Collection;
import java.util.List;

/**
 * The supported versions of the bitswap block exchange protocol, in order of preference, with their
 * libp2p protocol IDs and features.
 */
enum BitswapVersion {
  V1_2("/ipfs/bitswap/1.2.0"),
  V1_1("/ipfs/bitswap/1.1.0"),
  V1_0("/ipfs/bitswap/1.0.0"),
  UNNUMBERED("/ipfs/bitswap");

  private final String id;

  BitswapVersion(String id) {
    this.id = id;
  }

  static List<String> ids() {
    return List.of(V1_2.id, V1_1.id, V1_0.id, UNNUMBERED.id);
  }

  static boolean isSupportedBy(Collection<String> protocols) {
    return ids().stream().anyMatch(protocols::contains);
  }

  static BitswapVersion of(String id) {
    for (BitswapVersion version : values()) {
      if (version.id.equals(id)) {
        return version;
      }
    }
    return UNNUMBERED;
  }

  /** Returns whether the version has the HAVE and DONT_HAVE messages. */
  boolean hasPresence() {
    return this == V1_2;
  }

  /** Returns whether a block is sent with the prefix of its CID. */
  boolean hasPrefix() {
    return this == V1_2 || this == V1_1;
  }
}
