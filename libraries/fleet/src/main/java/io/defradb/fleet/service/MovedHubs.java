package io.defradb.fleet.service;

import io.defradb.fleet.description.Description;
import io.defradb.fleet.signed.Charter.CharterHub;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import java.util.Collections;
import java.util.List;

/** Finds the groups whose devices would lose every address that they use now. */
final class MovedHubs {
  private MovedHubs() {}

  /** Returns a warning for each such group, because no later description can correct a typo. */
  static List<String> warnings(FleetState state, Description next, List<Member> devices) {
    return devices.stream()
        .flatMap(device -> state.group(device).stream())
        .distinct()
        .sorted()
        .filter(group -> hasMoved(state, next, state.hubsOf(group)))
        .map(group ->
            "All addresses of the hubs of the group "
                + group
                + " change, and devices dial only the new addresses. If these are wrong, each device needs a new token. To be safe, list the old address too until the devices have connected.")
        .toList();
  }

  private static boolean hasMoved(FleetState state, Description next, List<CharterHub> hubs) {
    return !hubs.isEmpty()
        && hubs.stream()
            .allMatch(hub ->
                Collections.disjoint(
                    state.addresses(hub).addresses(), FleetState.addresses(next, hub)));
  }
}
