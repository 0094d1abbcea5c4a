package io.defradb.replication.gate;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.replication.LoggedCollection;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Decides which commits a hub gives to a device that replaces another one, even if the device may
 * only write their collection. Its writes would otherwise lose against the longer histories. These
 * are the commits that its predecessors have made, in documents with a key that the device may
 * write. Protected collections are excluded, because a name must not confer an owner's rights. Not
 * thread-safe.
 */
public final class Inheritance {
  private final PeerView view;
  private final List<Members.Predecessor> predecessors;

  /** A filter may have to read the history of a document, so each document is tested once. */
  private final Map<DocId, Long> lastWritable = new HashMap<>();

  public Inheritance(PeerView view) {
    this.view = view;
    this.predecessors = view.rules.members().predecessors(view.peer);
  }

  /** Returns the DID of each predecessor; an empty one if it had none. */
  public List<String> signers() {
    return predecessors.stream().map(Members.Predecessor::did).toList();
  }

  /**
   * Returns a number that changes with the filters of what the device may write, and so with the
   * commits that are listed to it. It is 0 if the device replaces none.
   */
  public long scope() {
    if (predecessors.isEmpty()) {
      return 0;
    }
    var checksum = new CRC32();
    view.transaction.catalog().active().stream()
        .filter(this::isInherited)
        .flatMap(it -> writtenFilter(it).map(filter -> it.collectionId() + filter).stream())
        .sorted()
        .forEach(text -> checksum.update(text.getBytes(StandardCharsets.UTF_8)));
    return checksum.getValue();
  }

  /**
   * Returns whether a commit is listed to the device. It does not get readings that were only
   * created, of which a predecessor can have sent millions.
   */
  public boolean lists(LogEntry entry) {
    return isOfPredecessor(entry)
        && LoggedCollection.active(view.transaction, entry)
            .filter(it -> !hasReadings(it) || !isCreation(it, entry))
            .isPresent()
        && writable(entry).isPresent();
  }

  /** Returns whether the device evicts a collection, or its key contains a time. */
  private boolean hasReadings(CollectionVersion collection) {
    return view.rules.members().evicts(view.peer, collection.name()) || hasTimeKey(collection);
  }

  private static boolean hasTimeKey(CollectionVersion collection) {
    return collection.identity().key().stream()
        .flatMap(name -> collection.field(name).stream())
        .anyMatch(field -> collection.valueKind(field) == FieldKind.DATE_TIME);
  }

  /** Returns whether the device may fetch a commit. */
  boolean includes(LogEntry entry) {
    return isOfPredecessor(entry) && writable(entry).isPresent();
  }

  /** Excludes what a predecessor has only passed on from another member. */
  private boolean isOfPredecessor(LogEntry entry) {
    String signer = entry.signer();
    for (Members.Predecessor each : predecessors) {
      if (each.did().equals(signer)
          || (entry.origin() instanceof Origin.Remote remote
              && remote.peerId().equals(each.peer().toString())
              && (signer == null || view.rules.members().signingMember(signer).isEmpty()))) {
        return true;
      }
    }
    return false;
  }

  private Optional<CollectionVersion> writable(LogEntry entry) {
    DocId docId = entry.docId();
    return LoggedCollection.active(view.transaction, entry)
        .filter(this::isInherited)
        .filter(it -> docId != null && lastWritableSeq(it, docId) >= entry.seq());
  }

  private long lastWritableSeq(CollectionVersion collection, DocId docId) {
    return lastWritable.computeIfAbsent(
        docId,
        _ ->
            writtenFilter(collection)
                .map(filter ->
                    view.views
                        .scopes()
                        .matching(view.transaction, collection, filter)
                        .lastSharedSeq(docId))
                .orElse(0L));
  }

  private boolean isInherited(CollectionVersion collection) {
    return collection.identity().hasKey()
        && collection.policy() == null
        && view.receives(collection);
  }

  private Optional<String> writtenFilter(CollectionVersion collection) {
    return view.rules.admission().writtenFilter(view.peer, collection, "");
  }

  /**
   * Returns whether a commit has only the key or the initial counters of a document. Such commits
   * are equal on every node that creates it, so they have no signer.
   */
  public static boolean isShared(CollectionVersion collection, LogEntry entry) {
    return entry.signer() == null
        && (entry.height() == 1
            || (entry.height() == 2
                && entry.fields().stream()
                    .allMatch(name ->
                        collection.field(name).filter(it -> it.crdt().isCounter()).isPresent())));
  }

  /**
   * A node can also sign the commit with the key. Only a time in the key then shows that the new
   * device will not write the document again.
   */
  private boolean isCreation(CollectionVersion collection, LogEntry entry) {
    return entry.heads().stream()
        .allMatch(parent ->
            view.transaction
                .commits()
                .entry(parent)
                .filter(
                    it -> isShared(collection, it) || (it.height() == 1 && hasTimeKey(collection)))
                .isPresent());
  }
}
