package io.defradb.db.catalog;

import io.defradb.db.keys.VersionNumbers;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationCompletion;
import io.defradb.schema.RelationSides;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory snapshot of the schema catalog: all schema versions of all collections, with the
 * node-local numbers that identify them in stored keys and records. Immutable.
 *
 * @param versions by version ID, in the order of their names and IDs
 * @param versionNumbers version ID to number, from 1
 * @param shortIds collection ID to number, from 1; without removed collections
 * @param lastShortId the highest number ever assigned to a collection
 * @param removedUpTo the last log entry before a collection was removed, by collection ID; includes
 *     collections that were added again
 * @param migrated IDs of collections that have a lens between two of their versions
 */
public record CatalogState(
    long generation,
    Map<String, CollectionVersion> versions,
    Map<String, Integer> versionNumbers,
    Map<String, Integer> shortIds,
    int lastShortId,
    Map<String, Long> removedUpTo,
    Map<Integer, String> versionsByNumber,
    Map<Integer, String> collectionsByShortId,
    Map<String, CollectionVersion> activeByName,
    Map<String, CollectionVersion> activeById,
    Map<String, List<CollectionVersion>> versionsByCollection,
    Set<String> migrated)
    implements VersionNumbers {

  static final CatalogState EMPTY = of(1, Map.of(), Map.of(), Map.of(), 0, Map.of());

  static CatalogState of(
      long generation,
      Map<String, CollectionVersion> stored,
      Map<String, Integer> versionNumbers,
      Map<String, Integer> shortIds,
      int lastShortId,
      Map<String, Long> removedUpTo) {
    Map<Integer, String> versionsByNumber = new HashMap<>();
    versionNumbers.forEach((id, number) -> versionsByNumber.put(number, id));
    Map<Integer, String> collections = new HashMap<>();
    shortIds.forEach((id, number) -> collections.put(number, id));
    Map<String, CollectionVersion> targets = activeByName(stored.values());
    Map<String, CollectionVersion> versions = new LinkedHashMap<>(stored);
    var completion = new RelationCompletion(targets);
    versions.replaceAll((id, version) -> completion.complete(version));
    Map<String, CollectionVersion> active = activeByName(versions.values());
    Map<String, CollectionVersion> activeById = new HashMap<>();
    active.values().forEach(version -> activeById.put(version.collectionId(), version));
    return new CatalogState(
        generation,
        sorted(versions),
        Map.copyOf(versionNumbers),
        Map.copyOf(shortIds),
        lastShortId,
        Map.copyOf(removedUpTo),
        Map.copyOf(versionsByNumber),
        Map.copyOf(collections),
        Collections.unmodifiableMap(active),
        Map.copyOf(activeById),
        versions.values().stream()
            .collect(
                Collectors.groupingBy(
                    CollectionVersion::collectionId, Collectors.toUnmodifiableList())),
        migrated(versions.values()));
  }

  private static Map<String, CollectionVersion> activeByName(
      Collection<CollectionVersion> versions) {
    Map<String, CollectionVersion> active = new TreeMap<>();
    for (CollectionVersion version : versions) {
      if (version.isActive()) {
        active.put(version.name(), version);
      }
    }
    return active;
  }

  private static Set<String> migrated(Collection<CollectionVersion> versions) {
    Set<String> migrated = new HashSet<>();
    for (CollectionVersion version : versions) {
      for (CollectionVersion.Source source : version.sources()) {
        if (source instanceof CollectionVersion.Source.Collection from
            && from.transformJson() != null) {
          migrated.add(version.collectionId());
        }
      }
    }
    return Set.copyOf(migrated);
  }

  /** Returns a copy with another {@code removedUpTo}. */
  CatalogState withRemovedUpTo(Map<String, Long> newRemovedUpTo) {
    return of(generation, versions, versionNumbers, shortIds, lastShortId, newRemovedUpTo);
  }

  List<CollectionVersion> active() {
    return List.copyOf(activeByName.values());
  }

  List<CollectionVersion> all() {
    return new ArrayList<>(versions.values());
  }

  private static Map<String, CollectionVersion> sorted(Map<String, CollectionVersion> versions) {
    List<CollectionVersion> all = new ArrayList<>(versions.values());
    all.sort((a, b) ->
        a.name().equals(b.name())
            ? a.versionId().compareTo(b.versionId())
            : a.name().compareTo(b.name()));
    Map<String, CollectionVersion> sorted = new LinkedHashMap<>();
    all.forEach(version -> sorted.put(version.versionId(), version));
    return Collections.unmodifiableMap(sorted);
  }

  /** Returns every version of a collection; empty for an unknown one. */
  public List<CollectionVersion> versionsOf(String collectionId) {
    return versionsByCollection.getOrDefault(collectionId, List.of());
  }

  /** Returns whether a field of the active version stores the key of a one-to-one relation. */
  boolean isOneToOne(String collectionId, String fieldName) {
    CollectionVersion host = activeById.get(collectionId);
    return host != null
        && host.field(fieldName)
            .filter(it ->
                RelationSides.isOneToOne(host, it, id -> Optional.ofNullable(activeById.get(id))))
            .isPresent();
  }

  /** Returns the version with the local number, or {@code null} if there is none. */
  public @Nullable String versionId(int number) {
    return versionsByNumber.get(number);
  }

  @Override
  public int number(String versionId) {
    return versionNumbers.getOrDefault(versionId, 0);
  }

  @Override
  public @Nullable CollectionVersion version(int number) {
    String id = versionId(number);
    return id == null ? null : versions.get(id);
  }

  /** Returns whether a collection was removed and added again. */
  public boolean hasRecreated() {
    return !Collections.disjoint(removedUpTo().keySet(), shortIds().keySet());
  }
}
