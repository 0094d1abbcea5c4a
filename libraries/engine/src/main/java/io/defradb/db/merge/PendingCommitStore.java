package io.defradb.db.merge;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.DigestMask;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Persists the list of commits received from peers that cannot be merged until missing blocks or
 * encryption keys arrive. Those that wait for keys are sorted by document. A record can end before
 * each of its last two parts. An encrypted store hides the digest in a key.
 *
 * <pre>
 * 'b' | CID              -> a commit that waits for blocks
 * 'k' | DocID text | CID -> a commit that waits for keys
 *
 * 01 | length-prefixed CID | seconds varint | collection ID text | DocID text, empty for none
 *    | peer ID text | count varint, missing CIDs | 01: skip permission checks, else 00
 *    | bytes varint
 * </pre>
 */
public final class PendingCommitStore {

  /**
   * By the DocID and the masked CID. Only a commit that waits for keys has the DocID in its key.
   */
  private static final LocalTable<Map.Entry<String, Cid>, PendingCommit> FOR_KEYS =
      LocalTable.of(
          RecordKind.WAIT_FOR_KEYS, Codec.TEXT.and(Codec.CID), codec(PendingCommit.Reason.KEYS));

  private static final LocalTable<Map.Entry<String, Cid>, PendingCommit> FOR_BLOCKS =
      LocalTable.of(
          RecordKind.WAIT_FOR_BLOCKS,
          Codec.CID.map(cid -> Map.entry("", cid), Map.Entry::getValue),
          codec(PendingCommit.Reason.BLOCKS));

  private PendingCommitStore() {}

  /** Stores a pending commit. Skips the write if nothing changed, as after most retries. */
  static void put(LocalState local, PendingCommit pendingCommit) {
    table(pendingCommit.reason())
        .putIfChanged(
            local, key(local.mask(), pendingCommit.docId(), pendingCommit.cid()), pendingCommit);
  }

  private static void write(PendingCommit pendingCommit, ByteSink out) {
    out.prefixed(Bytes.wrap(pendingCommit.cid().toBytes()));
    out.varint(pendingCommit.since().getEpochSecond()).text(pendingCommit.collectionId());
    out.text(text(pendingCommit.docId())).text(pendingCommit.peerId());
    List<Cid> named =
        pendingCommit.missing().stream().sorted().limit(PendingCommit.NAMED_MAX).toList();
    out.varint(named.size());
    named.forEach(out::cid);
    out.octet(pendingCommit.isTrusted() ? 1 : 0).varint(pendingCommit.bytes());
  }

  /**
   * Deletes a pending commit.
   *
   * @param docId ignored for a commit that waits for blocks
   */
  public static void remove(
      LocalState local, PendingCommit.Reason reason, @Nullable DocId docId, Cid cid) {
    table(reason).remove(local, key(local.mask(), docId, cid));
  }

  static Optional<PendingCommit> find(
      LocalState local, PendingCommit.Reason reason, @Nullable DocId docId, Cid cid) {
    return table(reason).get(local, key(local.mask(), docId, cid));
  }

  /**
   * Returns at most {@code max} pending commits after {@code last}; {@code null}: from the
   * beginning.
   */
  public static List<PendingCommit> list(
      LocalState local, PendingCommit.Reason reason, @Nullable PendingCommit last, int max) {
    return List.copyOf(
        table(reason)
            .page(local, last == null ? null : key(local.mask(), last.docId(), last.cid()), max)
            .values());
  }

  /**
   * Returns at most {@code max} commits that wait for keys, of one document or ({@code null}) of
   * collections' own chains.
   */
  public static List<PendingCommit> ofKeys(LocalState local, @Nullable DocId docId, int max) {
    return List.copyOf(
        FOR_KEYS.startingWith(Codec.TEXT, text(docId)).page(local, null, max).values());
  }

  static int count(LocalState local) {
    return FOR_BLOCKS.count(local) + FOR_KEYS.count(local);
  }

  /** Returns the key that a stored record has in a store with another mask. */
  public static byte[] storedKey(byte[] formerKey, byte[] value, DigestMask mask) {
    var reason =
        RecordKind.WAIT_FOR_KEYS.has(formerKey)
            ? PendingCommit.Reason.KEYS
            : PendingCommit.Reason.BLOCKS;
    PendingCommit commit = codec(reason).decode(value);
    return table(reason).storedKey(key(mask, commit.docId(), commit.cid()));
  }

  private static Map.Entry<String, Cid> key(DigestMask mask, @Nullable DocId docId, Cid cid) {
    return Map.entry(text(docId), mask.hide(cid));
  }

  private static LocalTable<Map.Entry<String, Cid>, PendingCommit> table(
      PendingCommit.Reason reason) {
    return reason == PendingCommit.Reason.KEYS ? FOR_KEYS : FOR_BLOCKS;
  }

  private static String text(@Nullable DocId docId) {
    return docId == null ? "" : docId.text();
  }

  private static Codec<PendingCommit> codec(PendingCommit.Reason reason) {
    return new Codec<>(PendingCommitStore::write, in -> read(reason, in)).after(1);
  }

  private static PendingCommit read(PendingCommit.Reason reason, ByteSource in) {
    Cid cid = Cid.fromBytes(in.prefixed().toArray());
    Instant since = Instant.ofEpochSecond(in.varint());
    String collectionId = in.text();
    String docId = in.text();
    String peerId = in.text();
    Set<Cid> missing = new HashSet<>();
    for (int i = in.count(); i > 0; i--) {
      missing.add(in.cid());
    }
    return new PendingCommit(
        cid,
        collectionId,
        docId.isEmpty() ? null : new DocId(docId),
        peerId,
        reason,
        missing,
        since,
        !in.isAtEnd() && in.octet() == 1,
        in.isAtEnd() ? 0 : in.varint());
  }
}
