package io.defradb.db.erasure;

import static io.defradb.db.erasure.ErasureRecords.key;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private static final String FORGOTTEN = "f";

  /** The last contact of a peer that is connected, or was when the node stopped. */
  public static final long CONNECTED = -1;

  /**
   * A peer that was connected.
   *
   * @param isCapable whether it understands orders
   * @param lastSeq the end of the log when it was last connected, or {@link #CONNECTED}
   */
  public record Contact(boolean isCapable, long lastSeq) {}

  /** Returns the nodes that were connected at any time, and whether each understands orders. */
  public SortedMap<String, Boolean> known() {
    SortedMap<String, Boolean> known = new TreeMap<>();
    list(KNOWN).forEach(entry -> known.put(peer(entry), entry.value()[0] != 0));
    return known;
  }

  public boolean isKnown(String peer) {
    return local.get(Space.ERASURE, key(KNOWN + peer)) != null;
  }

  public Optional<Contact> contact(String peer) {
    return Optional.ofNullable(local.get(Space.ERASURE, key(KNOWN + peer)))
        .map(PeerRecords::decodeContact);
  }

  private static Contact decodeContact(byte[] stored) {
    var in = new ByteSource(stored);
    return new Contact(in.octet() != 0, in.isAtEnd() ? CONNECTED : in.varint());
  }

  /** Returns the contacts of all known peers. */
  public SortedMap<String, Contact> contacts() {
    SortedMap<String, Contact> contacts = new TreeMap<>();
    list(KNOWN).forEach(entry -> contacts.put(peer(entry), decodeContact(entry.value())));
    return contacts;
  }

  /** Returns whether no further peer can be remembered. */
  public boolean isFull() {
    return local.count(Space.ERASURE, key(KNOWN)) >= KNOWN_MAX;
  }

  public void putContact(String peer, Contact contact) {
    var out = new ByteSink().bool(contact.isCapable);
    if (contact.lastSeq != CONNECTED) {
      out.varint(contact.lastSeq);
    }
    local.put(Space.ERASURE, key(KNOWN + peer), out.toBytes());
  }

  /** Returns the known peers that were connected when the log had an entry, or later. */
  public Set<String> connectedSince(long seq) {
    SortedMap<String, Contact> contacts = contacts();
    contacts.values().removeIf(contact -> contact.lastSeq != CONNECTED && contact.lastSeq < seq);
    return contacts.keySet();
  }

  /** Remembers the peers that only other records know, because they may have any document. */
  public void addKnownOf(PeerRecords other) {
    other
        .known()
        .forEach(
            (peer, isCapable) -> {
              if (!isKnown(peer) && local.get(Space.ERASURE, key(FORGOTTEN + peer)) == null) {
                putContact(peer, new Contact(isCapable, Long.MAX_VALUE));
              }
            });
  }

  /** Ends the trust in the peers that other records do not trust. */
  public void limitTrustTo(PeerRecords other) {
    trusted().stream()
        .filter(peer -> !other.isTrusted(peer))
        .forEach(peer -> local.delete(Space.ERASURE, key(TRUSTED + peer)));
  }

  /** Removes everything about a peer, and notes the end of the log at this time. */
  void forget(String peer, long seq) {
    List.of(KNOWN, TRUSTED, POSITION).forEach(it -> local.delete(Space.ERASURE, key(it + peer)));
    local.put(Space.ERASURE, key(FORGOTTEN + peer), new ByteSink().varint(seq).toBytes());
  }

  /** Returns the forgotten peers, each with the end of the log when it was forgotten. */
  Map<String, Long> forgotten() {
    Map<String, Long> forgotten = new TreeMap<>();
    list(FORGOTTEN).forEach(it -> forgotten.put(peer(it), new ByteSource(it.value()).varint()));
    return forgotten;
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
      // Any peer may have been connected after the backup, and have documents that return later.
      known()
          .forEach((peer, isCapable) -> putContact(peer, new Contact(isCapable, Long.MAX_VALUE)));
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
