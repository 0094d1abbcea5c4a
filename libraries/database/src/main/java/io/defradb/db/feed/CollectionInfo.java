package io.defradb.db.feed;

import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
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
 * @param removals a text that changes with each truncation and each drop; empty while the
 *     collection has documents but no active version
 * @param versionSwitches see {@link VersionSwitches}
 */
public record CollectionInfo(
    String name,
    boolean exists,
    boolean evicts,
    boolean hidesDocuments,
    boolean hidesFields,
    String removals,
    long versionSwitches,
    List<Publication> publications) {

  /** Describes the collections with these names, whether or not they exist. */
  static List<CollectionInfo> read(Transaction transaction, List<String> names) {
    Map<String, List<CollectionVersion>> versions =
        transaction.catalog().all().stream()
            .collect(Collectors.groupingBy(CollectionVersion::name));
    Map<String, Long> floors = FeedFloors.read(transaction.local());
    boolean hasLost = !transaction.local().list(Space.LOST, new byte[0], 1).isEmpty();
    return names.stream()
        .map(
            name ->
                read(transaction, name, versions.getOrDefault(name, List.of()), floors, hasLost))
        .toList();
  }

  private static CollectionInfo read(
      Transaction transaction,
      String name,
      List<CollectionVersion> versions,
      Map<String, Long> floors,
      boolean hasLost) {
    long droppedAt = 0;
    long switches = 0;
    boolean evicts = false;
    boolean isStored = false;
    for (String id : versions.stream().map(CollectionVersion::collectionId).distinct().toList()) {
      long seq = transaction.catalog().removedUpTo().getOrDefault(id, 0L);
      droppedAt = Math.max(droppedAt, seq);
      switches += VersionSwitches.count(transaction.local(), id);
      isStored |= !transaction.catalog().isRemoved(id);
      evicts |= seq > 0 && floors.containsKey(id); // only the floor outlasts a drop
    }
    List<Publication> publications = Publications.of(transaction.local(), name);
    CollectionVersion active = transaction.catalog().activeByName(name).orElse(null);
    if (active == null) {
      String removals = isStored ? "" : droppedAt + ".0"; // an inactive collection was not dropped
      return new CollectionInfo(
          name, false, evicts, hasLost || isStored, false, removals, switches, publications);
    }
    var records = new RetentionRecords(transaction, active);
    return new CollectionInfo(
        name,
        true,
        evicts || evicts(transaction, active, records),
        hasLost || active.policy() != null,
        switches > 0 && hidesFields(active, versions),
        droppedAt + "." + records.get(Figure.TRUNCATION_STEPS),
        switches,
        publications);
  }

  private static boolean evicts(
      Transaction transaction, CollectionVersion collection, RetentionRecords records) {
    RetentionPolicy policy = records.policy();
    return (policy != null && policy.evicts())
        || records.get(Figure.EVICTED_DOCUMENTS) + records.get(Figure.DROPPED_DOCUMENTS) > 0
        || transaction.markers().hasEvicted(collection.collectionId());
  }

  private static boolean hidesFields(CollectionVersion active, List<CollectionVersion> versions) {
    return versions.stream()
        .filter(other -> other.collectionId().equals(active.collectionId()) && !other.isLeftOver())
        .anyMatch(other -> VersionSwitches.lacksFieldOf(active, other));
  }
}
