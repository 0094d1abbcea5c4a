package io.defradb.db.merge;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.DigestMask;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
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
  private static final int VERSION = 1;

  private PendingCommitStore() {}

  /** Stores a pending commit. Skips the write if nothing changed, as after most retries. */
  static void put(LocalState local, PendingCommit pendingCommit) {
    var out = new ByteSink().octet(VERSION).prefixed(Bytes.wrap(pendingCommit.cid().toBytes()));
    out.varint(pendingCommit.since().getEpochSecond()).text(pendingCommit.collectionId());
    out.text(text(pendingCommit.docId())).text(pendingCommit.peerId());
    List<Cid> named =
        pendingCommit.missing().stream().sorted().limit(PendingCommit.NAMED_MAX).toList();
    out.varint(named.size());
    named.forEach(out::cid);
    out.octet(pendingCommit.isTrusted() ? 1 : 0).varint(pendingCommit.bytes());
    byte[] key =
        key(local.mask(), pendingCommit.reason(), pendingCommit.docId(), pendingCommit.cid());
    byte[] value = out.toBytes();
    byte[] before = local.get(Space.MERGE_WANT, key);
    if (before == null || !Arrays.equals(before, value)) {
      local.put(Space.MERGE_WANT, key, value);
    }
  }

  /**
   * Deletes a pending commit.
   *
   * @param docId ignored for a commit that waits for blocks
   */
  public static void remove(
      LocalState local, PendingCommit.Reason reason, @Nullable DocId docId, Cid cid) {
    byte[] key = key(local.mask(), reason, docId, cid);
    if (local.get(Space.MERGE_WANT, key) != null) {
      local.delete(Space.MERGE_WANT, key);
    }
  }

  static Optional<PendingCommit> find(
      LocalState local, PendingCommit.Reason reason, @Nullable DocId docId, Cid cid) {
    byte[] value = local.get(Space.MERGE_WANT, key(local.mask(), reason, docId, cid));
    return value == null ? Optional.empty() : Optional.of(decode(reason, value));
  }

  /**
   * Returns at most {@code max} pending commits after {@code last}; {@code null}: from the
   * beginning.
   */
  public static List<PendingCommit> list(
      LocalState local, PendingCommit.Reason reason, @Nullable PendingCommit last, int max) {
    byte[] prefix = prefix(reason).toBytes();
    byte[] from = prefix;
    if (last != null) {
      byte[] key = key(local.mask(), reason, last.docId(), last.cid());
      from = Arrays.copyOf(key, key.length + 1); // the next possible key
    }
    return decode(reason, local.list(Space.MERGE_WANT, prefix, from, max));
  }

  /**
   * Returns at most {@code max} commits that wait for keys, of one document or ({@code null}) of
   * collections' own chains.
   */
  public static List<PendingCommit> ofKeys(LocalState local, @Nullable DocId docId, int max) {
    byte[] prefix = prefix(PendingCommit.Reason.KEYS).text(text(docId)).toBytes();
    return decode(PendingCommit.Reason.KEYS, local.list(Space.MERGE_WANT, prefix, max));
  }

  /** Returns the key of a stored value whose former key began with {@code kind}. */
  public static byte[] keyOf(byte kind, byte[] value, DigestMask mask) {
    var reason = kind == 'k' ? PendingCommit.Reason.KEYS : PendingCommit.Reason.BLOCKS;
    PendingCommit commit = decode(reason, value);
    return key(mask, reason, commit.docId(), commit.cid());
  }

  private static byte[] key(
      DigestMask mask, PendingCommit.Reason reason, @Nullable DocId docId, Cid cid) {
    ByteSink key = prefix(reason);
    if (reason == PendingCommit.Reason.KEYS) {
      key.text(text(docId));
    }
    return key.cid(mask.hide(cid)).toBytes();
  }

  private static ByteSink prefix(PendingCommit.Reason reason) {
    return new ByteSink().octet(reason == PendingCommit.Reason.KEYS ? 'k' : 'b');
  }

  private static String text(@Nullable DocId docId) {
    return docId == null ? "" : docId.text();
  }

  private static List<PendingCommit> decode(
      PendingCommit.Reason reason, List<LocalState.Entry> entries) {
    return entries.stream().map(entry -> decode(reason, entry.value())).toList();
  }

  private static PendingCommit decode(PendingCommit.Reason reason, byte[] value) {
    var in = new ByteSource(value);
    if (in.octet() != VERSION) {
      throw ByteSource.corrupt(null);
    }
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
