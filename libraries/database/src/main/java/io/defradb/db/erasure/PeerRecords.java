package io.defradb.db.erasure;

import static io.defradb.db.erasure.ErasureRecords.key;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads and writes what erasure remembers about peers, by their IDs, in a transaction. */
public record PeerRecords(LocalState local) {
  /** The limit of peers that are remembered outside a fleet. */
  public static final int KNOWN_MAX = 4_096;

  private static final String KNOWN = "k";
  private static final String TRUSTED = "t";
  private static final String POSITION = "p";
  private static final String RESTORED = "s";

  /** Returns the nodes that were connected at any time, and whether each understands orders. */
  public SortedMap<String, Boolean> known() {
    SortedMap<String, Boolean> known = new TreeMap<>();
    list(KNOWN).forEach(entry -> known.put(peer(entry), entry.value()[0] != 0));
    return known;
  }

  public boolean isKnown(String peer) {
    return local.get(Space.ERASURE, key(KNOWN + peer)) != null;
  }

  /** Returns whether {@link #putKnown} would change anything. */
  public boolean isNews(String peer, boolean isCapable) {
    byte[] stored = local.get(Space.ERASURE, key(KNOWN + peer));
    return stored == null
        ? local.count(Space.ERASURE, key(KNOWN)) < KNOWN_MAX
        : (stored[0] != 0) != isCapable;
  }

  public void putKnown(String peer, boolean isCapable) {
    local.put(Space.ERASURE, key(KNOWN + peer), new byte[] {(byte) (isCapable ? 1 : 0)});
  }

  /** Removes everything about a peer, and returns whether it was known or trusted. */
  boolean forget(String peer) {
    boolean existed = isTrusted(peer) || isKnown(peer);
    List.of(KNOWN, TRUSTED, POSITION).forEach(it -> local.delete(Space.ERASURE, key(it + peer)));
    return existed;
  }

  /** Returns the peers whose orders the operator accepts for all documents. */
  public List<String> trusted() {
    return list(TRUSTED).stream().map(PeerRecords::peer).toList();
  }

  public boolean isTrusted(String peer) {
    return local.get(Space.ERASURE, key(TRUSTED + peer)) != null;
  }

  /** Trusts a peer. Any peer may have passed on its orders, so all journals are read again. */
  void trust(String peer) {
    local.put(Space.ERASURE, key(TRUSTED + peer), new byte[0]);
    list(POSITION).forEach(entry -> local.delete(Space.ERASURE, entry.key()));
  }

  /** Returns the position in a peer's journals; empty for their start. */
  public Bytes position(String peer) {
    byte[] stored = local.get(Space.ERASURE, key(POSITION + peer));
    return stored == null ? Bytes.EMPTY : Bytes.wrap(stored);
  }

  public void setPosition(String peer, Bytes position) {
    local.put(Space.ERASURE, key(POSITION + peer), position.toArray());
  }

  /** Returns whether the store was restored, and its peers were not asked for later orders yet. */
  public boolean isRestored() {
    return local.get(Space.ERASURE, key(RESTORED)) != null;
  }

  public void setRestored(boolean isRestored) {
    if (isRestored) {
      local.put(Space.ERASURE, key(RESTORED), new byte[0]);
    } else {
      local.delete(Space.ERASURE, key(RESTORED));
    }
  }

  private List<LocalState.Entry> list(String prefix) {
    return local.list(Space.ERASURE, key(prefix));
  }

  private static String peer(LocalState.Entry entry) {
    return Bytes.wrap(entry.key()).toUtf8().substring(1);
  }
}
