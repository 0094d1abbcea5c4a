package io.defradb.db.repair;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAccess;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.verify.LostDocument;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Manages the list of lost documents, and merges their commits from a backup. The merge checks
 * signatures, and ignores the commits of erased documents. For one thread.
 */
public final class Recovery {
  private static final int PAGE = 1_000;

  private final StoreDatabase database;

  public Recovery(StoreDatabase database) {
    this.database = database;
  }

  /**
   * Passes the entries that are still missing to an action, some at a time, and removes the others
   * from the list.
   */
  public void forEachPage(Consumer<List<LostDocument>> action) {
    LostDocument last = null;
    while (true) {
      LostDocument after = last;
      List<LostDocument> page;
      List<LostDocument> missing;
      try (Transaction transaction = database.begin(true)) {
        page = LostDocument.list(transaction.local(), after, PAGE);
        missing = page.stream().filter(lost -> lost.isMissing(transaction)).toList();
      }
      if (page.isEmpty()) {
        return;
      }
      remove(page.stream().filter(lost -> !missing.contains(lost)).toList());
      action.accept(missing);
      last = page.getLast();
    }
  }

  /** Returns whether anything is still missing. */
  public boolean hasMissing() {
    var isFound = new AtomicBoolean();
    forEachPage(page -> isFound.compareAndSet(false, !page.isEmpty()));
    return isFound.get();
  }

  /** Removes entries from the list. */
  public void remove(List<LostDocument> entries) {
    database.inspect(
        false, view -> entries.forEach(lost -> lost.remove(view.transaction().local())));
  }

  /** Returns whether the list has an entry, see {@link LostDocument#isListed}. */
  public boolean isListed(String collectionId, String docId) {
    try (Transaction transaction = database.begin(true)) {
      return LostDocument.isListed(transaction.local(), collectionId, docId);
    }
  }

  /**
   * Returns whether a document of another store may be merged: it is lost, or unknown commits are
   * lost. A protected document needs a known owner, or it would become public.
   *
   * @param docId empty for the collection's own commits
   */
  public boolean isWanted(CollectionVersion collection, String docId) {
    if (isListed(collection.collectionId(), docId)) {
      return true;
    }
    if (docId.isEmpty() || !isListed("", "")) {
      return isListed("", "") && collection.policy() == null;
    }
    try (Transaction transaction = database.begin(true)) {
      var id = new DocId(docId);
      DocumentMarkers markers = transaction.markers().of(collection.collectionId(), id);
      return !markers.isErased()
          && markers.eviction() == null
          && (collection.policy() == null
              || transaction.access().owner(collection, id) != null
              || transaction.commits().tip(collection, id).isPresent());
    }
  }

  /** Returns the active versions. */
  public List<CollectionVersion> collections() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.catalog().active().stream().filter(version -> !version.isView()).toList();
    }
  }

  /**
   * Merges the lost heads with the blocks of a backup. A document whose latest commits the backup
   * lacks gets the backup's state, and stays in the list.
   *
   * @param onFailure receives the errors of single documents
   */
  public void from(Transaction backup, Consumer<String> onFailure) {
    for (CollectionVersion collection : collections()) {
      BiConsumer<String, List<Cid>> merge =
          (docId, heads) -> {
            try {
              heads.stream()
                  .filter(head -> copy(backup, collection, docId, head))
                  .forEach(head -> merge(backup, collection, head));
            } catch (DefraException failure) {
              if (failure.code() == ErrorCode.STORAGE_FULL
                  || failure.code() == ErrorCode.STORAGE_FAILED) {
                throw failure;
              }
              onFailure.accept(collection.name() + " " + docId + ": " + failure.getMessage());
            }
          };
      forEachPage(page ->
          page.stream()
              .filter(lost -> lost.collectionId().equals(collection.collectionId()))
              .forEach(lost -> merge.accept(lost.docId(), lost.heads())));
      CollectionVersion earlier =
          backup.catalog().activeById(collection.collectionId()).orElse(null);
      if (earlier != null) {
        backup
            .commits()
            .scanHeads(
                earlier,
                new DocId(""),
                null,
                (docId, heads) -> {
                  if (isWanted(collection, docId.text())) {
                    merge.accept(docId.text(), heads);
                  }
                  return true;
                });
      }
    }
  }

  /**
   * Makes the unapplied blocks below a head pending blocks. Returns false if one is in neither
   * store.
   */
  private boolean copy(Transaction backup, CollectionVersion collection, String docId, Cid head) {
    Deque<Cid> open = new ArrayDeque<>(List.of(head));
    Set<Cid> seen = new HashSet<>(open);
    while (!open.isEmpty()) {
      try (Transaction transaction = database.begin(false)) {
        BlockMerger merger = transaction.merger();
        for (int count = 0; count < PAGE && !open.isEmpty(); count++) {
          Cid cid = open.pop();
          Bytes raw = transaction.commits().raw(cid);
          raw = raw == null ? backup.commits().raw(cid) : raw;
          Block block =
              raw != null && BlockCodec.isCommit(raw.unsafeArray())
                  ? merger.decode(cid, raw)
                  : null;
          DocId owner = block == null ? null : CommitAccess.docId(block.delta());
          merger.select(collection.collectionId(), owner == null ? new DocId(docId) : owner);
          if (!merger.isApplied(cid)) {
            if (raw == null) {
              return false;
            }
            merger.keep(cid, raw);
            transaction.limitMemory();
            if (block != null) {
              block.below().stream().filter(seen::add).forEach(open::push);
            }
          }
        }
        transaction.commit();
      }
    }
    return true;
  }

  private void merge(Transaction backup, CollectionVersion collection, Cid head) {
    Deque<Cid> tips = new ArrayDeque<>(List.of(head));
    while (!tips.isEmpty()) {
      try (Transaction transaction = database.begin(false)) {
        BlockMerger merger = transaction.merger();
        MergeOutcome outcome =
            merger.merge(collection, tips.getFirst(), Map.of(), PAGE, AcceptedHistory.RECOVERED);
        if (outcome instanceof MergeOutcome.Applied applied) {
          tips.removeFirst();
          applied.left().reversed().forEach(tips::addFirst);
        } else if (outcome instanceof MergeOutcome.MissingKeys missing) {
          for (Cid cid : missing.keys()) {
            Bytes key = backup.merger().key(cid);
            if (key == null) {
              throw new DefraException(
                  ErrorCode.BLOCK_NOT_FOUND, "the backup lacks an encryption key");
            }
            merger.keepKey(key);
          }
        } else {
          return;
        }
        transaction.commit();
      }
    }
  }
}
