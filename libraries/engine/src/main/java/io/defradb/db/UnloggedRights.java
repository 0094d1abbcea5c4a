package io.defradb.db;

import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
  private static final byte[] CHANGES = {'u'};
  private static final byte[] LAST = {'v'};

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
    byte[] index = indexKey(name);
    byte[] earlier = local.get(Space.RIGHTS, index);
    if (earlier != null) {
      local.delete(Space.RIGHTS, earlier);
    }
    long stamp = Math.max(last() + 1, now.toEpochMilli());
    local.put(Space.RIGHTS, key(stamp), Bytes.utf8(name).toArray());
    local.put(Space.RIGHTS, index, key(stamp));
    local.put(Space.RIGHTS, LAST, ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
  }

  public boolean isListed(CollectionVersion collection, DocId docId) {
    return transaction.local().get(Space.RIGHTS, indexKey(name(collection, docId))) != null;
  }

  /** Returns the stamp of the last change; 0 if there was none. */
  public long last() {
    byte[] stored = transaction.local().get(Space.RIGHTS, LAST);
    return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
  }

  /** Returns up to {@code max} changes after a stamp, oldest first. */
  public List<Change> after(long stamp, int max) {
    return transaction.local().list(Space.RIGHTS, CHANGES, key(stamp + 1), max).stream()
        .map(
            entry -> {
              String[] name = new String(entry.value(), StandardCharsets.UTF_8).split("\0", 2);
              long changed = ByteBuffer.wrap(entry.key()).getLong(CHANGES.length);
              return new Change(changed, name[0], new DocId(name[1]));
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

  private static byte[] indexKey(String name) {
    return Bytes.utf8("U" + name).toArray();
  }

  private static byte[] key(long stamp) {
    return ByteBuffer.allocate(CHANGES.length + Long.BYTES).put(CHANGES).putLong(stamp).array();
  }
}
