package io.defradb.replication;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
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
    @JsonProperty("Reachable") @JsonInclude(ALWAYS) @Nullable Boolean isReachable,
    @JsonProperty("Relays") List<Relay> relays,
    @JsonProperty("Connections") List<OpenConnection> connections,
    @JsonProperty("Notes") List<String> notes) {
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
  public record Relay(
      @JsonProperty("ID") String peerId,
      @JsonProperty("Addrs") List<String> addresses,
      @JsonProperty("Error") @JsonInclude(ALWAYS) @Nullable String error) {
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
      @JsonProperty("ID") String peerId,
      @JsonProperty("Addr") String address,
      @JsonProperty("Relayed") boolean isRelayed,
      @JsonProperty("Limited") boolean isLimited,
      @JsonProperty("Outbound") boolean isOutbound) {}
}
