package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The permission to join a fleet.
 *
 * @param token the secret text for {@code defradb start --join}
 * @param strandings what the token strands when the device with its name redeems it
 */
@PublicApi
public record Invitation(
    String token, String role, int uses, Instant expiry, List<Stranding> strandings) {

  /**
   * The properties of the members that join with an invitation.
   *
   * @param name the name of the single member; empty = derived from its role and peer ID. A hub has
   *     the name under which the description lists it
   * @param role empty = {@code device}
   * @param uses the number of members that can join
   * @param formerFleet the ID of another fleet whose devices may join with their data; empty = none
   */
  public record Request(
      String name,
      String role,
      Map<String, String> labels,
      int uses,
      Duration lifetime,
      String formerFleet) {
    /** Copies the map. */
    public Request {
      labels = Map.copyOf(labels);
    }
  }

  @Override
  public String toString() {
    return "Invitation[role=" + role + ", uses=" + uses + ", expiry=" + expiry + "]";
  }
}
