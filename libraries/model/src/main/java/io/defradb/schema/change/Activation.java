package io.defradb.schema.change;

import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * Switches a document collection to another of its schema versions, which becomes the active one.
 */
public final class Activation {
  private Activation() {}

  /**
   * Returns the versions to store; empty if the version is already active.
   *
   * @param all all versions, active and inactive
   * @throws io.defradb.error.DefraException INVALID_ARGUMENT for an empty ID, KEY_NOT_FOUND for an
   *     unknown one, INVALID_SCHEMA when the version conflicts with other active versions
   */
  public static List<CollectionVersion> activate(List<CollectionVersion> all, String versionId) {
    var versions = new VersionSet(all);
    versions
        .find(versionId)
        .filter(CollectionVersion::isLeftOver)
        .ifPresent(version -> versions.requireSameKinds(version, version.fields()));
    versions.activate(versionId);
    versions.checkActivation(all);
    return versions.changes();
  }
}
