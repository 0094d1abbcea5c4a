package io.defradb.schema.change;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.Schema;
import java.util.ArrayList;
import java.util.List;

/**
 * Registers a schema migration: the WebAssembly transform (lens) that converts documents from one
 * version of a collection to another.
 */
public final class Migration {
  private static final String ORPHAN_COLLECTION_ID = "OrphanCollectionID";

  /**
   * The maximum number of versions known only by ID. They are never removed, and every change of
   * the catalog reads all versions.
   */
  private static final int AWAITED_MAX = 1_000;

  private Migration() {}

  /**
   * Sets the lens between two versions. An unknown version is stored as inactive, with its ID
   * alone, until its schema arrives.
   *
   * @return the versions to store
   * @throws DefraException INVALID_ARGUMENT when the destination was patched from another version;
   *     TOO_LARGE when there are too many unknown versions
   */
  public static List<CollectionVersion> set(
      List<CollectionVersion> all, String sourceId, String destinationId, String lensJson) {
    var versions = new VersionSet(all);
    if (versions.find(sourceId).isEmpty()) {
      versions.put(awaited("", sourceId, ORPHAN_COLLECTION_ID));
    }
    CollectionVersion source = versions.find(sourceId).orElseThrow();
    CollectionVersion destination =
        versions
            .find(destinationId)
            .orElseGet(() -> awaited(source.name(), destinationId, source.collectionId()));
    versions.put(destination.withSources(sources(destination, sourceId, lensJson)));
    if (versions.all().size() > all.size()) {
      requireCapacity(versions);
    }
    return versions.changes();
  }

  private static void requireCapacity(VersionSet versions) {
    if (versions.all().stream().filter(CollectionVersion::isAwaited).count() > AWAITED_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many migrations refer to unknown versions", "Max", AWAITED_MAX);
    }
  }

  private static List<CollectionVersion.Source> sources(
      CollectionVersion destination, String sourceId, String lensJson) {
    if (destination.sources().isEmpty()) {
      return List.of(new CollectionVersion.Source.Collection(sourceId, lensJson));
    }
    var sources = new ArrayList<CollectionVersion.Source>();
    boolean isFound = false;
    for (CollectionVersion.Source source : destination.sources()) {
      if (source instanceof CollectionVersion.Source.Collection from
          && from.sourceCollectionId().equals(sourceId)) {
        sources.add(from.withTransform(lensJson));
        isFound = true;
      } else {
        sources.add(source);
      }
    }
    if (!isFound) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the destination of a migration comes from another version",
          "SourceSchemaVersionID",
          sourceId,
          "DestinationSchemaVersionID",
          destination.versionId());
    }
    return sources;
  }

  private static CollectionVersion awaited(String name, String versionId, String collectionId) {
    return new CollectionVersion(
        name,
        versionId,
        collectionId,
        List.of(),
        List.of(),
        List.of(),
        null,
        false,
        true,
        false,
        false,
        List.of(),
        new Schema("", "", "", List.of()),
        List.of(),
        DocumentIdentity.NONE);
  }
}
