package io.defradb.fleet.description;

import io.defradb.libp2p.address.Multiaddr;
import java.util.List;

/**
 * A hub as a description lists it.
 *
 * @param addresses without a peer ID; empty = the addresses that the hub had when it joined
 */
public record Hub(String name, String group, List<Multiaddr> addresses) {
  /** The role of all hubs. */
  public static final String ROLE = "hub";

  /** Copies the list. */
  public Hub {
    addresses = List.copyOf(addresses);
  }
}
