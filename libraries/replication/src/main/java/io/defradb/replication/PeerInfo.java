package io.defradb.replication;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The libp2p peer ID and multiaddresses of a node as text, as users pass them to and receive them
 * from the replication API.
 *
 * @param id base58 peer ID; empty if it is not known yet
 * @param addresses multiaddrs as text, without the peer ID; may be empty
 */
public record PeerInfo(
    @JsonProperty("ID") String id, @JsonProperty("Addrs") List<String> addresses) {
  public PeerInfo {
    addresses = List.copyOf(addresses);
  }
}
