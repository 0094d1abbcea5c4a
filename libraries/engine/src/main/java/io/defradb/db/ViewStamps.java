package io.defradb.db;

import io.defradb.acp.AccessStore;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether the stored rows of a materialized view may still be shown. A revocation or an
 * erasure gives the view a new stamp, and a refresh stores the stamp that it has seen with the
 * rows.
 *
 * @param rights shows the stamps of committed revocations also to transactions that began earlier
 * @param snapshot shows the stamps of the rows that this transaction reads
 */
public record ViewStamps(
    AccessStore rights, AccessStore snapshot, Catalog catalog, InstantSource clock) {
  /** The first byte of the keys, which share their space with the records of access control. */
  private static final byte DOMAIN = 3;

  private static final byte REQUIRED = 1;
  private static final byte REFRESHED = 2;
  private static final byte BANNED = 3;
  private static final byte FILLED = 4;

  /** Withdraws the rows of the views that may read a collection. */
  public void invalidate(CollectionVersion collection) {
    byte[] stamp = Bytes.utf8(clock.instant().toString()).toArray();
    for (CollectionVersion view : viewsOf(collection)) {
      rights.put(key(REQUIRED, view), stamp);
      snapshot.delete(key(REFRESHED, view));
    }
  }

  /**
   * Records the actors that a subtracted relation excludes from a document, because the stored rows
   * can have more than they may read. Returns whether it has recorded any.
   */
  public boolean noteBans(Transaction transaction, CollectionVersion collection, DocId docId) {
    List<CollectionVersion> views = viewsOf(collection);
    Set<String> bans = views.isEmpty() ? Set.of() : subtracted(transaction, collection);
    return !bans.isEmpty() && noteBans(transaction, collection, docId, views, bans);
  }

  private boolean noteBans(
      Transaction transaction,
      CollectionVersion collection,
      DocId docId,
      List<CollectionVersion> views,
      Set<String> bans) {
    List<String> actors =
        transaction.rights().relationships(collection, docId).entrySet().stream()
            .filter(it -> it.getValue().isGranted() && bans.contains(it.getKey().relation()))
            .map(it -> it.getKey().actor())
            .toList();
    actors.forEach(actor -> views.forEach(view -> rights.put(banKey(view, actor), new byte[] {1})));
    return !actors.isEmpty();
  }

  private static Set<String> subtracted(Transaction transaction, CollectionVersion collection) {
    CollectionVersion.Policy link = collection.policy();
    if (link == null
        || transaction.access().isExternal()
        || transaction.access().policyTexts(Set.of(link.id())).isEmpty()) {
      return Set.of();
    }
    var rules = transaction.rights().rules(link.id());
    return rules.relations(link.resourceName()).stream()
        .filter(it -> rules.isSubtracted(link.resourceName(), it))
        .collect(Collectors.toSet());
  }

  /** Returns whether an actor was ever banned from a document that a view may have. */
  public boolean isBanned(CollectionVersion view, String actor) {
    return rights.get(banKey(view, actor)) != null;
  }

  /**
   * Returns the materialized views that may read a collection, also through relations or other
   * views.
   */
  private List<CollectionVersion> viewsOf(CollectionVersion collection) {
    List<CollectionVersion> views = new ArrayList<>();
    if (catalog.active().stream().noneMatch(it -> it.isView() && it.isMaterialized())) {
      return views;
    }
    Set<String> names = new HashSet<>(Set.of(collection.name()));
    catalog.active().stream()
        .filter(it -> !it.isView())
        .flatMap(it -> it.fields().stream())
        .filter(field -> field.kind().isRelation())
        .forEach(field -> names.add(field.name()));
    for (int known = 0; known < names.size(); ) {
      known = names.size();
      for (CollectionVersion view : catalog.active()) {
        if (mentions(view, names) && names.add(view.name()) && view.isMaterialized()) {
          views.add(view);
        }
      }
    }
    return views;
  }

  private static boolean mentions(CollectionVersion view, Set<String> names) {
    return view.query()
        .filter(
            query -> names.stream().anyMatch(name -> query.queryJson().contains('"' + name + '"')))
        .isPresent();
  }

  /** Returns whether no document has been withdrawn from a view since its last refresh. */
  public boolean isValid(CollectionVersion view) {
    return Arrays.equals(rights.get(key(REQUIRED, view)), snapshot.get(key(REFRESHED, view)));
  }

  /** Returns whether a refresh has noted that it has stored the rows of a view, if only none. */
  public boolean isFilled(CollectionVersion view) {
    return Arrays.equals(snapshot.get(key(FILLED, view)), shortId(view));
  }

  /** Returns the number that tells a view from a dropped one with the same ID. */
  private byte[] shortId(CollectionVersion view) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(catalog.shortId(view.collectionId())).array();
  }

  /** Notes that this transaction computes the rows of a view. */
  public void noteRefresh(CollectionVersion view, Transaction transaction) {
    for (CollectionVersion collection : catalog.active()) {
      Set<String> bans = subtracted(transaction, collection);
      List<CollectionVersion> views = bans.isEmpty() ? List.of() : viewsOf(collection);
      if (!views.isEmpty()) {
        transaction
            .rights()
            .forEachRelated(
                collection, docId -> noteBans(transaction, collection, docId, views, bans));
      }
    }
    snapshot.put(key(FILLED, view), shortId(view));
    byte[] stamp = rights.get(key(REQUIRED, view));
    if (stamp != null) {
      snapshot.put(key(REFRESHED, view), stamp);
    }
  }

  private static byte[] key(byte kind, CollectionVersion view) {
    byte[] id = Bytes.utf8(view.collectionId()).toArray();
    return ByteBuffer.allocate(2 + id.length).put(DOMAIN).put(kind).put(id).array();
  }

  private static byte[] banKey(CollectionVersion view, String actor) {
    byte[] prefix = key(BANNED, view);
    byte[] did = Bytes.utf8(" " + actor).toArray();
    return ByteBuffer.allocate(prefix.length + did.length).put(prefix).put(did).array();
  }
}
