package io.defradb.libp2p.address;

import io.defradb.api.PublicApi;
import io.defradb.multiformats.Bytes;
import java.util.Locale;

/** Classifies a libp2p multiaddr as loopback, private or public, by its IP address or host name. */
@PublicApi
public enum AddressReach {
  /** Reachable on this machine only, including addresses within this process. */
  LOOPBACK,
  /**
   * Reachable within a local network: RFC 1918, link-local, carrier-grade NAT, RFC 4193. Multicast
   * and broadcast addresses count as such, too, so that no distant peer can direct packets there.
   */
  PRIVATE,
  /** Presumably reachable from anywhere; includes DNS names. */
  PUBLIC;

  static AddressReach of(Multiaddr address) {
    for (Multiaddr.Part part : address.parts()) {
      switch (part.protocol()) {
        case IP4 -> {
          return ofV4(part.value());
        }
        case IP6 -> {
          return ofV6(part.value());
        }
        case MEMORY, UNIX -> {
          return LOOPBACK;
        }
        case DNS, DNS4, DNS6 -> {
          return isLocalhost(part.valueText()) ? LOOPBACK : PUBLIC;
        }
        default -> {}
      }
    }
    return PUBLIC;
  }

  /** Returns whether the name means the local host (RFC 6761, section 6.3). */
  private static boolean isLocalhost(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    String plain = lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    return plain.equals("localhost") || plain.endsWith(".localhost");
  }

  private static AddressReach ofV4(Bytes ip) {
    int first = ip.unsignedAt(0);
    int second = ip.unsignedAt(1);
    if (first == 127) {
      return LOOPBACK;
    }
    boolean isPrivate =
        first == 10
            || first == 0
            || (first == 172 && second >= 16 && second < 32)
            || (first == 192 && second == 168)
            || (first == 169 && second == 254)
            || (first == 100 && second >= 64 && second < 128)
            || first >= 224; // multicast, reserved, broadcast
    return isPrivate ? PRIVATE : PUBLIC;
  }

  private static AddressReach ofV6(Bytes ip) {
    boolean isLoopback = ip.unsignedAt(15) == 1;
    for (int i = 0; i < 15; i++) {
      isLoopback &= ip.unsignedAt(i) == 0;
    }
    if (isLoopback) {
      return LOOPBACK;
    }
    boolean isUniqueLocal = (ip.unsignedAt(0) & 0xfe) == 0xfc;
    boolean isLinkLocal = ip.unsignedAt(0) == 0xfe && (ip.unsignedAt(1) & 0xc0) == 0x80;
    boolean isMulticast = ip.unsignedAt(0) == 0xff;
    return isUniqueLocal || isLinkLocal || isMulticast || ip.unsignedAt(0) == 0 ? PRIVATE : PUBLIC;
  }
}
