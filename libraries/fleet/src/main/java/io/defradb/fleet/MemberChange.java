package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.util.Map;
import java.util.Set;

/**
 * A change of a device's role and labels. Labels that it does not name stay.
 *
 * @param name the name or peer ID of the device
 * @param role empty = the role stays
 */
@PublicApi
public record MemberChange(
    String name, String role, Map<String, String> labels, Set<String> removedLabels) {
  /** Copies the collections. */
  public MemberChange {
    labels = Map.copyOf(labels);
    removedLabels = Set.copyOf(removedLabels);
  }
}
