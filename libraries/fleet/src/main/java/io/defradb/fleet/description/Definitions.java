package io.defradb.fleet.description;

import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * The definitions that every member adds to its database.
 *
 * @param versions all versions of all collections
 * @param policies in the order in which they are added
 * @param views in the order in which they are added
 * @param lastPolicyNumber the highest number that a policy of the fleet has had; 0 = none
 */
public record Definitions(
    List<CollectionVersion> versions,
    List<NamedPolicy> policies,
    List<View> views,
    int lastPolicyNumber) {
  /** Defines nothing. */
  public static final Definitions NONE = new Definitions(List.of(), List.of(), List.of(), 0);

  /** Copies the lists. */
  public Definitions {
    versions = List.copyOf(versions);
    policies = List.copyOf(policies);
    views = List.copyOf(views);
  }

  /** Returns the active version of each collection. */
  public List<CollectionVersion> active() {
    return versions.stream().filter(CollectionVersion::isActive).toList();
  }
}
