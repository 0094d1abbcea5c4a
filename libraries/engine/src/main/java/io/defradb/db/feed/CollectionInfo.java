package io.defradb.db.feed;

import io.defradb.db.Catalog;
import io.defradb.db.GroupRouting;
import io.defradb.db.Transaction;
import io.defradb.db.local.RecordKind;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The facts about a collection that a copy of it depends on, and that the entries of the change
 * feed do not show.
 *
 * @param exists whether a collection of this name is active
 * @param evicts whether it has evicted documents, or has a policy that evicts
 * @param hidesDocuments whether a snapshot can lack documents, because of a policy or a repair, or
 *     because no version is active
 * @param hidesFields whether a switch to an earlier version hides fields
 * @param isProtected whether the active version has a policy
 * @param removals a text that changes with each truncation, each drop, each switch of migrations,
 *     and when another collection takes the name; empty while the collection has documents but no
 *     active version
 * @param versionSwitches see {@link VersionSwitches}
 * @param fields the names of the fields of the active version
 * @param hasKey whether the active version declares a key
 * @param isOfOneGroup whether writers in different groups of hubs always get different DocIDs
 */
public record CollectionInfo(
    String name,
    boolean exists,
    boolean evicts,
    boolean hidesDocuments,
    boolean hidesFields,
    boolean isProtected,
    String removals,
    long versionSwitches,
    List<String> fields,
    boolean hasKey,
    boolean isOfOneGroup,
    List<Publication> publications) {

  /** Describes the collections with these names, whether or not they exist. */
  static List<CollectionInfo> read(
      Transaction transaction, List<String> names, Optional<GroupRouting> routing) {
    Map<String, List<CollectionVersion>> versions = versionsByName(transaction);
    boolean hasLost = RecordKind.LOST_DOCUMENT.exists(transaction.local());
    return names.stream()
        .map(name ->
            read(transaction, name, versions.getOrDefault(name, List.of()), hasLost, routing))
        .toList();
  }

  /**
   * Returns the names of the collections that were dropped since a connector has last read them.
   */
  static List<String> unreadDrops(Transaction transaction, String connector) {
    Catalog catalog = transaction.catalog();
    List<String> names = new ArrayList<>();
    versionsByName(transaction)
        .forEach((name, versions) -> {
          if (storedIds(catalog, versions).isEmpty()
              && Publications.of(transaction.local(), name).stream()
                  .filter(it -> it.connector().equals(connector) && !it.isReleased())
                  .map(Publication::lowestPosition)
                  .max(Long::compare)
                  .filter(position -> position <= droppedAt(catalog, versions))
                  .isPresent()) {
            names.add(name);
          }
        });
    return names;
  }

  private static Map<String, List<CollectionVersion>> versionsByName(Transaction transaction) {
    return transaction.catalog().all().stream()
        .collect(Collectors.groupingBy(CollectionVersion::name));
  }

  private static CollectionInfo read(
      Transaction transaction,
      String name,
      List<CollectionVersion> versions,
      boolean hasLost,
      Optional<GroupRouting> routing) {
    Catalog catalog = transaction.catalog();
    Map<String, CollectionVersion> byId = new HashMap<>();
    versions.forEach(version -> byId.put(version.collectionId(), version));
    long switches = 0;
    long migrations = 0;
    for (String id : byId.keySet()) {
      VersionSwitches own = VersionSwitches.read(transaction.local(), id);
      switches += own.count();
      migrations += own.migrations();
    }
    boolean evicts = byId.values().stream().anyMatch(it -> EvictionHistory.evicts(transaction, it));
    List<String> stored = storedIds(catalog, versions);
    CollectionVersion active = catalog.activeByName(name).orElse(null);
    boolean isInactive = active == null && !stored.isEmpty();
    boolean isProtected = active != null && active.policy() != null;
    long truncations = active == null ? 0 : new Forgotten(transaction, active).truncationSteps();
    String removals = droppedAt(catalog, versions) + "." + (truncations + migrations);
    if (active != null && !active.collectionId().equals(stored.getFirst())) {
      removals += "." + catalog.shortId(active.collectionId()); // it has taken over the name
    }
    return new CollectionInfo(
        name,
        active != null,
        evicts,
        hasLost || isInactive || isProtected,
        active != null && switches > 0 && hidesFields(active, versions),
        isProtected,
        isInactive ? "" : removals,
        switches,
        active == null ? List.of() : active.fields().stream().map(CollectionField::name).toList(),
        active != null && active.identity().hasKey(),
        active != null
            && (hasRandomIds(active.identity())
                || routing.filter(it -> it.separates(catalog, active)).isPresent()),
        Publications.of(transaction.local(), name));
  }

  /** Returns the IDs of the collections that were not dropped, the oldest first. */
  private static List<String> storedIds(Catalog catalog, List<CollectionVersion> versions) {
    return versions.stream()
        .map(CollectionVersion::collectionId)
        .distinct()
        .filter(id -> !catalog.isRemoved(id))
        .sorted(Comparator.comparingInt(catalog::shortId))
        .toList();
  }

  /** Returns the last entry of the log before the latest drop; 0 if there was none. */
  private static long droppedAt(Catalog catalog, List<CollectionVersion> versions) {
    return versions.stream()
        .mapToLong(version -> catalog.removedUpTo().getOrDefault(version.collectionId(), 0L))
        .max()
        .orElse(0);
  }

  private static boolean hidesFields(CollectionVersion active, List<CollectionVersion> versions) {
    return versions.stream()
        .filter(other -> other.collectionId().equals(active.collectionId()) && !other.isLeftOver())
        .anyMatch(other -> VersionSwitches.lacksFieldOf(active, other));
  }

  private static boolean hasRandomIds(DocumentIdentity identity) {
    return identity.generated().stream()
        .anyMatch(it -> !identity.hasKey() || identity.key().contains(it));
  }
}
