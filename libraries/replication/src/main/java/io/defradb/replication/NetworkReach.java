package io.defradb.replication;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A status report on this node's libp2p connectivity: whether peers in other networks can dial it,
 * which relays it uses, and its open connections.
 *
 * @param isReachable whether peers in other networks can dial this node, {@code null} = unknown
 * @param relays relays that this node uses, or tries to use, to be reachable
 * @param connections open connections
 * @param notes this report in sentences, with the causes of problems and what to do about them
 */
public record NetworkReach(
    @Nullable Boolean isReachable,
    List<Relay> relays,
    List<OpenConnection> connections,
    List<String> notes) {
  public NetworkReach {
    relays = List.copyOf(relays);
    connections = List.copyOf(connections);
    notes = List.copyOf(notes);
  }

  /**
   * A relay.
   *
   * @param peerId base58 peer ID
   * @param addresses where peers reach this node through the relay; empty = they cannot
   * @param error why they cannot, {@code null} = they can, or it is not known yet
   */
  public record Relay(String peerId, List<String> addresses, @Nullable String error) {
    public Relay {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * A connection to a peer.
   *
   * @param peerId base58 peer ID
   * @param address the peer's address; that of a relay ends with {@code /p2p-circuit}
   * @param isRelayed whether it leads through a relay
   * @param isLimited whether the relay limits its duration and the amount of data
   * @param isOutbound whether this node dialled the peer
   */
  public record OpenConnection(
      String peerId, String address, boolean isRelayed, boolean isLimited, boolean isOutbound) {}
}
