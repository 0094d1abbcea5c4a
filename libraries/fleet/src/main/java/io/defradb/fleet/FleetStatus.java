package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * A fleet as one node knows it.
 *
 * @param id the fingerprint of the fleet's first key
 * @param self the member name of this node
 * @param description the number of the newest description
 * @param hasKey whether the fleet's private key is on this node
 * @param members sorted by name
 * @param rejectedConnections the connections that this node has not admitted since its start
 */
@PublicApi
public record FleetStatus(
    String name,
    String id,
    String self,
    long description,
    boolean hasKey,
    List<MemberStatus> members,
    long rejectedConnections) {
  /** Copies the list. */
  public FleetStatus {
    members = List.copyOf(members);
  }
}
