package io.defradb.db.erasure;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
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
  public static final int KNOWN_MAX = RecordKind.ERASURE_CONTACT.max();

  private static final LocalTable<String, Contact> KNOWN =
      LocalTable.of(
          RecordKind.ERASURE_CONTACT, Codec.UTF8, new Codec<>(Contact::write, Contact::read));
  private static final LocalTable<String, Boolean> TRUSTED =
      LocalTable.of(RecordKind.ERASURE_PEER, 't', Codec.UTF8, Codec.EMPTY);
  private static final LocalTable<String, Bytes> POSITIONS =
      LocalTable.of(RecordKind.ERASURE_PEER, 'p', Codec.UTF8, Codec.BYTES);
  private static final LocalTable<String, Long> FORGOTTEN =
      LocalTable.of(RecordKind.ERASURE_PEER, 'f', Codec.UTF8, Codec.VARINT);
  private static final LocalValue<Boolean> RESTORED =
      LocalValue.of(RecordKind.ERASURE_STATE, 's', Codec.EMPTY);

  /** The last contact of a peer that is connected, or was when the node stopped. */
  public static final long CONNECTED = -1;

  /**
   * A peer that was connected.
   *
   * @param isCapable whether it understands orders
   * @param lastSeq the end of the log when it was last connected, or {@link #CONNECTED}
   */
  public record Contact(boolean isCapable, long lastSeq) {
    private void write(ByteSink out) {
      out.bool(isCapable);
      if (lastSeq != CONNECTED) {
        out.varint(lastSeq);
      }
    }

    private static Contact read(ByteSource in) {
      return new Contact(in.bool(), in.isAtEnd() ? CONNECTED : in.varint());
    }
  }

  /** Returns the nodes that were connected at any time, and whether each understands orders. */
  public SortedMap<String, Boolean> known() {
    SortedMap<String, Boolean> known = new TreeMap<>();
    KNOWN.all(local).forEach((peer, contact) -> known.put(peer, contact.isCapable));
    return known;
  }

  public boolean isKnown(String peer) {
    return KNOWN.contains(local, peer);
  }

  public Optional<Contact> contact(String peer) {
    return KNOWN.get(local, peer);
  }

  /** Returns the contacts of all known peers. */
  public SortedMap<String, Contact> contacts() {
    return new TreeMap<>(KNOWN.all(local));
  }

  /** Returns whether no further peer can be remembered. */
  public boolean isFull() {
    return KNOWN.count(local) >= KNOWN_MAX;
  }

  public void putContact(String peer, Contact contact) {
    KNOWN.put(local, peer, contact);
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
        .forEach((peer, isCapable) -> {
          if (!isKnown(peer) && !FORGOTTEN.contains(local, peer)) {
            putContact(peer, new Contact(isCapable, Long.MAX_VALUE));
          }
        });
  }

  /** Ends the trust in the peers that other records do not trust. */
  public void limitTrustTo(PeerRecords other) {
    trusted().stream()
        .filter(peer -> !other.isTrusted(peer))
        .forEach(peer -> TRUSTED.delete(local, peer));
  }

  /** Removes everything about a peer, and notes the end of the log at this time. */
  void forget(String peer, long seq) {
    List.of(KNOWN, TRUSTED, POSITIONS).forEach(table -> table.delete(local, peer));
    FORGOTTEN.put(local, peer, seq);
  }

  /** Returns the forgotten peers, each with the end of the log when it was forgotten. */
  Map<String, Long> forgotten() {
    return FORGOTTEN.all(local);
  }

  /** Returns the peers whose orders the operator accepts for all documents. */
  public List<String> trusted() {
    return TRUSTED.keys(local);
  }

  public boolean isTrusted(String peer) {
    return TRUSTED.contains(local, peer);
  }

  /** Trusts a peer. Any peer may have passed on its orders, so all journals are read again. */
  void trust(String peer) {
    TRUSTED.put(local, peer, true);
    POSITIONS.clear(local);
  }

  /** Returns the position in a peer's journals; empty for their start. */
  public Bytes position(String peer) {
    return POSITIONS.get(local, peer).orElse(Bytes.EMPTY);
  }

  public void setPosition(String peer, Bytes position) {
    POSITIONS.put(local, peer, position);
  }

  /** Returns whether the store was restored, and its peers were not asked for later orders yet. */
  public boolean isRestored() {
    return RESTORED.exists(local);
  }

  public void setRestored(boolean isRestored) {
    if (isRestored) {
      RESTORED.set(local, true);
      // Any peer may have been connected after the backup, and have documents that return later.
      known()
          .forEach((peer, isCapable) -> putContact(peer, new Contact(isCapable, Long.MAX_VALUE)));
    } else {
      RESTORED.delete(local);
    }
  }
}
