package io.defradb.db.restore;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.DocumentRights.Key;
import io.defradb.acp.RelationshipState;
import io.defradb.acp.RightsStore;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Takes rights to documents away in a restored store, and never adds any. Each change is logged, so
 * that connectors and peers follow it. For one thread.
 */
public final class RestoredRelationships {
  private final Database database;
  private long changed;

  public RestoredRelationships(Database database) {
    this.database = database;
  }

  /** Undoes the grants after a time, and returns their number. */
  long undoGrants(long point, Instant time) {
    try (Transaction backup = database.begin(true);
        LogReader.Entries entries = backup.log().after(point)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        DocId docId = entry.docId();
        if (entry.kind() == LogEntry.Kind.ACCESS && docId != null) {
          // A relationship has the millisecond of its entry, or an earlier one.
          Instant limit = Collections.min(List.of(time, entry.time().minusMillis(1)));
          backup
              .catalog()
              .byVersionId(entry.schemaVersionId())
              .filter(backup.rights()::governs)
              .ifPresent(collection -> undoGrants(backup.rights(), collection, docId, limit));
        }
      }
    }
    return changed;
  }

  private void undoGrants(
      RightsStore backup, CollectionVersion collection, DocId docId, Instant limit) {
    Map<Key, Instant> granted = backup.grantTimes(collection, docId);
    Map<Key, Instant> revoked = backup.revocationTimes(collection, docId);
    change(
        collection,
        docId,
        revoked.keySet(),
        (key, state) -> {
          boolean isBan = isSubtracted(backup, collection, key);
          return (isBan ? revoked : granted).getOrDefault(key, limit).isAfter(limit)
              ? new RelationshipState(state.revocations(), isBan)
              : state;
        });
  }

  /**
   * Applies the revocations that a later state of the store knows, and returns their number.
   * Relationships that have changed after a time stay.
   */
  public long revokeAsIn(Transaction newer, Instant changedUntil) {
    try (Transaction backup = database.begin(true)) {
      Set<String> seen = new HashSet<>();
      for (CollectionVersion collection : backup.catalog().all()) {
        String id = collection.collectionId();
        if (!backup.catalog().isRemoved(id)
            && backup.rights().governs(collection)
            && newer.rights().governs(collection)
            && seen.add(id)) {
          Consumer<DocId> revoke =
              docId -> {
                if (backup.commits().collectionOf(docId).orElse(id).equals(id)) {
                  revoke(backup, newer, collection, docId, changedUntil);
                }
              };
          backup.rights().forEachRelated(collection, revoke);
          newer.rights().forEachRelated(collection, revoke);
        }
      }
    }
    return changed;
  }

  private void revoke(
      Transaction backup,
      Transaction newer,
      CollectionVersion collection,
      DocId docId,
      Instant changedUntil) {
    SortedMap<Key, RelationshipState> later = newer.rights().relationships(collection, docId);
    if (later.equals(backup.rights().relationships(collection, docId))) {
      return;
    }
    String id = collection.collectionId();
    // A drop removes all grants, and the store may have been restored without the document.
    boolean isContinued =
        newer.rights().ownership(collection, docId) != null
            && Objects.equals(
                backup.catalog().removedUpTo().get(id), newer.catalog().removedUpTo().get(id));
    Map<Key, Instant> revoked = new HashMap<>(newer.rights().revocationTimes(collection, docId));
    revoked.entrySet().removeAll(backup.rights().revocationTimes(collection, docId).entrySet());
    Map<Key, Instant> changes = new HashMap<>(backup.rights().revocationTimes(collection, docId));
    changes.putAll(backup.rights().grantTimes(collection, docId));
    change(
        collection,
        docId,
        later.keySet(),
        (key, state) -> {
          if (changes.getOrDefault(key, changedUntil).isAfter(changedUntil)) {
            return state;
          }
          RelationshipState next = later.getOrDefault(key, RelationshipState.ABSENT);
          RelationshipState merged = state.merge(next);
          boolean isRevoked =
              !next.isGranted() && (isContinued || revoked.containsKey(key) || !merged.isGranted());
          return new RelationshipState(
              merged.revocations(),
              isSubtracted(backup.rights(), collection, key)
                  ? state.isGranted() || next.isGranted()
                  : state.isGranted() && !isRevoked);
        });
  }

  private static boolean isSubtracted(RightsStore rights, CollectionVersion collection, Key key) {
    CollectionVersion.Policy link = Objects.requireNonNull(collection.policy());
    return rights.rules(link.id()).isSubtracted(link.resourceName(), key.relation());
  }

  /**
   * Passes the relationships of a registered document, and some absent relationships, through a
   * rule.
   */
  private void change(
      CollectionVersion collection,
      DocId docId,
      Set<Key> further,
      BiFunction<Key, RelationshipState, RelationshipState> rule) {
    try (Transaction transaction = database.begin(false)) {
      RightsStore rights = transaction.rights();
      RightsStore.Ownership ownership = rights.ownership(collection, docId);
      SortedMap<Key, RelationshipState> before = rights.relationships(collection, docId);
      further.forEach(key -> before.putIfAbsent(key, RelationshipState.ABSENT));
      SortedMap<Key, RelationshipState> after = new TreeMap<>(before);
      after.replaceAll(rule);
      if (ownership != null
          && !after.equals(before)
          && !transaction.catalog().isRemoved(collection.collectionId())) {
        changed +=
            before.entrySet().stream()
                .filter(it ->
                    it.getValue().isGranted()
                        != after.getOrDefault(it.getKey(), RelationshipState.ABSENT).isGranted())
                .count();
        rights.put(
            collection,
            docId,
            new DocumentRights(ownership.owner(), ownership.creator(), after),
            ownership.isConfirmed());
        transaction.commit();
      }
    }
  }
}
