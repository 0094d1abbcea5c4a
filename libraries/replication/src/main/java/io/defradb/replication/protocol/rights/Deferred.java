package io.defradb.replication.protocol.rights;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.RightsEntry;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Rights or a commit that a peer has delivered, and that this node may accept after other changes
 * have arrived.
 *
 * <pre>
 * 'd' | 'r' or 'c' | peer ID text | 00 | DocID text | 00 | text of the masked CID
 *     -> seconds since 1970 varint | collection ID text | content, prefixed | CID, unless the key has it unmasked
 * </pre>
 *
 * @param commit the rejected commit; {@code null} if the peer has delivered rights
 * @param content the encoded rights; for a commit, the hash of the rights that have rejected it
 */
record Deferred(
    PeerId peer, String collectionId, DocId docId, @Nullable Cid commit, Bytes content) {
  static final byte[] PREFIX = {'d'};

  private static final int PEER_ENTRIES_MAX = 1_000;
  private static final int COMMITS_MAX = 10_000;
  private static final int BYTES_MAX = 16 << 10;
  private static final Duration LIFETIME = Duration.ofDays(30);

  static Deferred ofRights(PeerId peer, RightsEntry entry) {
    var out = new ByteSink();
    RightsEntry.write(out, entry.rights());
    return new Deferred(peer, entry.collectionId(), entry.docId(), null, Bytes.wrap(out.toBytes()));
  }

  static Deferred decode(LocalState.Entry stored) {
    String[] key = Bytes.wrap(stored.key()).toUtf8().substring(2).split("\0", -1);
    var in = new ByteSource(stored.value());
    in.varint();
    String collectionId = in.text();
    Bytes content = in.prefixed();
    Cid commit = key[2].isEmpty() ? null : in.isAtEnd() ? Cid.fromText(key[2]) : in.cid();
    return new Deferred(PeerId.parse(key[0]), collectionId, new DocId(key[1]), commit, content);
  }

  static boolean isExpired(LocalState.Entry stored, Instant now) {
    return now.getEpochSecond() - new ByteSource(stored.value()).varint() > LIFETIME.toSeconds();
  }

  RightsEntry rights() {
    return new RightsEntry(
        collectionId, docId, RightsEntry.read(new ByteSource(content.unsafeArray())));
  }

  /** Stores this entry, unless a limit is reached. Any peer can deliver commits. */
  void put(LocalState local, Instant now) {
    String kind = commit == null ? "dr" : "dc";
    String ofPeer = kind + peer + '\0';
    byte[] key = bytes(ofPeer + docId + '\0' + (commit == null ? "" : local.mask().hide(commit)));
    boolean isFull =
        local.get(Space.RIGHTS, key) == null
            && (local.count(Space.RIGHTS, bytes(ofPeer)) >= PEER_ENTRIES_MAX
                || (commit != null && local.count(Space.RIGHTS, bytes(kind)) >= COMMITS_MAX));
    if (!isFull && content.length() <= BYTES_MAX) {
      var value = new ByteSink().varint(now.getEpochSecond()).text(collectionId).prefixed(content);
      local.put(Space.RIGHTS, key, (commit == null ? value : value.cid(commit)).toBytes());
    }
  }

  private static byte[] bytes(String text) {
    return Bytes.utf8(text).toArray();
  }
}
