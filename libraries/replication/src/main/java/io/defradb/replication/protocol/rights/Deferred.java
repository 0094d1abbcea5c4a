package io.defradb.replication.protocol.rights;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.RightsEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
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
  /** The entries by their keys, each after the epoch second at which it was stored. */
  static final LocalTable<String, Map.Entry<Long, Deferred>> ALL =
      LocalTable.keyed(
          RecordKind.DEFERRED_RIGHTS,
          Codec.UTF8,
          key -> Codec.VARINT.and(new Codec<>(Deferred::write, in -> read(key, in))));

  private static final int PEER_ENTRIES_MAX = RecordKind.DEFERRED_RIGHTS.max() / 2; // of each kind
  private static final int COMMITS_MAX = 10_000;
  private static final int BYTES_MAX = 16 << 10;
  private static final Duration LIFETIME = Duration.ofDays(30);

  static Deferred ofRights(PeerId peer, RightsEntry entry) {
    var out = new ByteSink();
    RightsEntry.write(out, entry.rights());
    return new Deferred(peer, entry.collectionId(), entry.docId(), null, Bytes.wrap(out.toBytes()));
  }

  private void write(ByteSink out) {
    out.text(collectionId).prefixed(content);
    if (commit != null) {
      out.cid(commit);
    }
  }

  private static Deferred read(String name, ByteSource in) {
    String[] key = name.substring(1).split("\0", -1);
    String collectionId = in.text();
    Bytes content = in.prefixed();
    Cid commit = key[2].isEmpty() ? null : in.isAtEnd() ? Cid.fromText(key[2]) : in.cid();
    return new Deferred(PeerId.parse(key[0]), collectionId, new DocId(key[1]), commit, content);
  }

  static boolean isExpired(long epochSecond, Instant now) {
    return now.getEpochSecond() - epochSecond > LIFETIME.toSeconds();
  }

  RightsEntry rights() {
    return new RightsEntry(
        collectionId, docId, RightsEntry.read(new ByteSource(content.unsafeArray())));
  }

  /** Stores this entry, unless a limit is reached. Any peer can deliver commits. */
  void put(LocalState local, Instant now) {
    String kind = commit == null ? "r" : "c";
    String ofPeer = kind + peer + '\0';
    String key = ofPeer + docId + '\0' + (commit == null ? "" : local.mask().hide(commit));
    boolean isFull =
        !ALL.contains(local, key)
            && (ALL.startingWith(Codec.UTF8, ofPeer).count(local) >= PEER_ENTRIES_MAX
                || (commit != null
                    && ALL.startingWith(Codec.UTF8, kind).count(local) >= COMMITS_MAX));
    if (!isFull && content.length() <= BYTES_MAX) {
      ALL.put(local, key, Map.entry(now.getEpochSecond(), this));
    }
  }
}
