package io.defradb.schema.change;

import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Validates and applies a patch to the settings of collection versions, such as whether a version
 * is active or materialized. A patch can also change the transform of a source, and the embeddings
 * if there is no policy. Safe for use by many threads.
 */
public final class CollectionChange {
  private final SchemaValidator rules;

  public CollectionChange(SchemaValidator rules) {
    this.rules = rules;
  }

  /**
   * Returns the versions to store.
   *
   * @param all the described versions
   * @param before their descriptions, by version ID
   * @param after the proposed descriptions, by version ID
   * @throws io.defradb.error.DefraException INVALID_SCHEMA
   */
  public List<CollectionVersion> apply(
      List<CollectionVersion> all,
      Map<String, CollectionDescription> before,
      Map<String, CollectionDescription> after) {
    var oldDefinitions = new ArrayList<Definition>();
    var newDefinitions = new ArrayList<Definition>();
    for (CollectionVersion version : all) {
      String id = version.versionId();
      oldDefinitions.add(
          new Definition(before.getOrDefault(id, CollectionDescription.NONE), version.schema()));
      newDefinitions.add(
          new Definition(after.getOrDefault(id, CollectionDescription.NONE), version.schema()));
    }
    after.forEach((id, description) -> {
      if (!before.containsKey(id)) {
        newDefinitions.add(Definition.added(description));
      }
    });
    rules.checkCollectionPatch(newDefinitions, oldDefinitions);
    return changes(all, before, after);
  }

  private static List<CollectionVersion> changes(
      List<CollectionVersion> all,
      Map<String, CollectionDescription> before,
      Map<String, CollectionDescription> after) {
    Map<String, CollectionDescription> byVersion = new LinkedHashMap<>();
    after.values().forEach(description -> byVersion.put(description.versionId(), description));
    var versions = new VersionSet(all);
    for (CollectionVersion version : all) {
      CollectionDescription patched = byVersion.get(version.versionId());
      if (patched != null && !patched.equals(before.get(version.versionId()))) {
        versions.put(patched(version, patched));
      }
    }
    return versions.changes();
  }

  private static CollectionVersion patched(
      CollectionVersion version, CollectionDescription description) {
    return new CollectionVersion(
        version.name(),
        version.versionId(),
        version.collectionId(),
        description.sources(),
        version.fields(),
        version.indexes(),
        version.policy(),
        description.isActive(),
        description.isMaterialized(),
        version.isBranchable(),
        description.isEmbeddedOnly(),
        description.vectorEmbeddings(),
        version.schema(),
        List.of(),
        version.identity());
  }
}
