package io.defradb.replication.job.replicator;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The lists that a replicator stores for its peer in the node's local state. A name is a DocID, or
 * a collection ID for the collection's own commits.
 *
 * <pre>
 * kind | peer ID text | 00 | name -> value, empty unless the kind describes it
 * </pre>
 */
enum PeerEntries {
  /**
   * The peer has not acknowledged the newest heads. The value is the replicator's position before
   * the unacknowledged commits, and is empty in older records.
   */
  PENDING('o'),
  /** The peer rejects the newest heads. */
  REJECTED('x'),
  /** The peer has stored the commits and has not applied them. */
  UNAPPLIED('u'),
  /** The listed problems, encoded by {@link ProblemCodec}. */
  PROBLEMS('p'),
  /** The lost writes that the account has not examined yet, encoded like the problems. */
  LOST_WRITES('l'),
  /** The filter of a collection's scope; empty if nothing is shared, absent if all is. */
  SCOPES('w');

  private final char kind;

  PeerEntries(char kind) {
    this.kind = kind;
  }

  void add(LocalState local, PeerId peer, Collection<String> names) {
    names.forEach(name -> put(local, peer, name, Bytes.EMPTY));
  }

  void put(LocalState local, PeerId peer, String name, Bytes value) {
    local.put(Space.REPLICATOR, key(peer, name), value.toArray());
  }

  void remove(LocalState local, PeerId peer, Collection<String> names) {
    names.forEach(name -> local.delete(Space.REPLICATOR, key(peer, name)));
  }

  boolean contains(LocalState local, PeerId peer, String name) {
    return get(local, peer, name) != null;
  }

  byte @Nullable [] get(LocalState local, PeerId peer, String name) {
    return local.get(Space.REPLICATOR, key(peer, name));
  }

  int count(LocalState local, PeerId peer) {
    return local.count(Space.REPLICATOR, key(peer, ""));
  }

  /** Returns at most {@code max} names after {@code last}, in order. */
  List<String> names(LocalState local, PeerId peer, String last, int max) {
    return local.list(Space.REPLICATOR, key(peer, ""), key(peer, last + '\0'), max).stream()
        .map(PeerEntries::name)
        .toList();
  }

  /** Returns all values by their names, in order. */
  <T> Map<String, T> all(LocalState local, PeerId peer, Function<Bytes, T> decoder) {
    Map<String, T> values = new TreeMap<>();
    local
        .list(Space.REPLICATOR, key(peer, ""))
        .forEach(entry -> values.put(name(entry), decoder.apply(Bytes.wrap(entry.value()))));
    return values;
  }

  void clear(LocalState local, PeerId peer) {
    remove(local, peer, all(local, peer, value -> value).keySet());
  }

  private static String name(LocalState.Entry entry) {
    String key = new String(entry.key(), StandardCharsets.US_ASCII);
    return key.substring(key.indexOf('\0') + 1);
  }

  private byte[] key(PeerId peer, String name) {
    return (kind + peer.toString() + '\0' + name).getBytes(StandardCharsets.US_ASCII);
  }
}
