package io.defradb.db;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.List;

/**
 * Lists the documents whose changed rights peers cannot find in the log, because this node does not
 * store the document. Each document is listed once, under the stamp of its last change. A stamp is
 * derived from the time, so that a restored store does not use it again.
 *
 * <pre>
 * 'u' | stamp u64be                        -> collection ID text | 00 | DocID text
 * 'U' | collection ID text | 00 | DocID text -> its key above
 * 'v'                                      -> the last stamp u64be
 * </pre>
 */
public record UnloggedRights(Transaction transaction) {
  private static final LocalTable<Long, String> CHANGES =
      LocalTable.of(RecordKind.UNLOGGED_RIGHTS, 'u', Codec.U64, Codec.UTF8);
  private static final LocalTable<String, Long> STAMPS =
      LocalTable.of(RecordKind.UNLOGGED_RIGHTS, 'U', Codec.UTF8, Codec.U64.after('u'));
  private static final LocalValue<Long> LAST =
      LocalValue.of(RecordKind.UNLOGGED_RIGHTS, 'v', Codec.U64);

  /** The last change of a document's rights. */
  public record Change(long stamp, String collectionId, DocId docId) {}

  /** Lists a document if any relationship to it was ever revoked. */
  public void addIfRevoked(CollectionVersion collection, DocId docId, Instant now) {
    if (isReplicated(collection) && transaction.rights().hasRevocations(collection, docId)) {
      add(collection, docId, now);
    }
  }

  /** Lists a document, if this node exchanges the rights of its collection. */
  public void add(CollectionVersion collection, DocId docId, Instant now) {
    if (!isReplicated(collection)) {
      return;
    }
    LocalState local = transaction.local();
    String name = name(collection, docId);
    STAMPS.get(local, name).ifPresent(earlier -> CHANGES.delete(local, earlier));
    long stamp = Math.max(last() + 1, now.toEpochMilli());
    CHANGES.put(local, stamp, name);
    STAMPS.put(local, name, stamp);
    LAST.set(local, stamp);
  }

  public boolean isListed(CollectionVersion collection, DocId docId) {
    return STAMPS.contains(transaction.local(), name(collection, docId));
  }

  /** Returns the stamp of the last change; 0 if there was none. */
  public long last() {
    return LAST.get(transaction.local()).orElse(0L);
  }

  /** Returns up to {@code max} changes after a stamp, oldest first. */
  public List<Change> after(long stamp, int max) {
    return CHANGES.page(transaction.local(), stamp, max).entrySet().stream()
        .map(entry -> {
          String[] name = entry.getValue().split("\0", 2);
          return new Change(entry.getKey(), name[0], new DocId(name[1]));
        })
        .toList();
  }

  private boolean isReplicated(CollectionVersion collection) {
    return collection.policy() != null
        && !transaction.access().isExternal()
        && transaction.rights().isShared();
  }

  private static String name(CollectionVersion collection, DocId docId) {
    return collection.collectionId() + '\0' + docId.text();
  }
}
