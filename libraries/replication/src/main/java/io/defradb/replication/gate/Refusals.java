package io.defradb.replication.gate;

import io.defradb.cache.LruMap;
import io.defradb.db.Catalog;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Remembers and logs the last peers that were rejected for lack of an admission, with the step that
 * admits each. Thread-safe and non-blocking.
 */
public final class Refusals {
  private static final Logger LOG = Loggers.get("net");

  /** Begins the message of a rejection. The rejected peer recognizes the cause by it. */
  private static final String MESSAGE = "the peer is not admitted";

  private static final Pattern NAME = Pattern.compile("\\w{1,128}");
  private static final int PEERS_MAX = 100;
  private static final int TEXT_MAX = 4_096;
  private static final int LINES_PER_MINUTE_MAX = 10;

  private final BiFunction<PeerId, Set<String>, String> remedies;
  private final LongSupplier nanoTime;

  /** The existing collections that each peer has asked for. Guarded by this. */
  private final Map<PeerId, Set<String>> peers = new LruMap<>(PEERS_MAX);

  private long minute;
  private int lines;

  /**
   * Creates an empty list.
   *
   * @param remedies returns the step that admits a peer to some collections; none = all
   */
  public Refusals(BiFunction<PeerId, Set<String>, String> remedies, LongSupplier nanoTime) {
    this.remedies = remedies;
    this.nanoTime = nanoTime;
  }

  /** Returns the part of a peer's error that reports a rejection; empty for another error. */
  public static Optional<String> find(String error) {
    int start = error.indexOf(MESSAGE);
    return start < 0
        ? Optional.empty()
        : Optional.of(error.substring(start, Math.min(error.length(), start + TEXT_MAX)));
  }

  /** Notes that a peer is not admitted to a collection, and returns the message for the peer. */
  String add(PeerId peer, CollectionVersion collection) {
    return message(peer, note(peer, Set.of(collection.name())));
  }

  /**
   * Notes that a peer has asked for types, and returns the message for the peer. The message does
   * not reveal which of them exist.
   */
  String add(PeerId peer, List<String> names, Catalog catalog) {
    note(peer, names.stream().filter(name -> catalog.activeByName(name).isPresent()).toList());
    return message(peer, Set.copyOf(names.stream().filter(NAME.asMatchPredicate()).toList()));
  }

  /** Notes that a peer is not admitted to some collections, and returns all that it lacks. */
  public synchronized Set<String> note(PeerId peer, Collection<String> names) {
    Set<String> before = peers.get(peer);
    Set<String> all = new TreeSet<>(names);
    all.addAll(before == null ? Set.of() : before);
    peers.put(peer, all);
    if (!all.equals(before) && mayLog()) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Remedy", remedies.apply(peer, all))
          .log("Rejected a peer that is not admitted. If you trust it, admit it");
    }
    return all;
  }

  private boolean mayLog() {
    long now = TimeUnit.NANOSECONDS.toMinutes(nanoTime.getAsLong());
    lines = now == minute ? Math.min(lines, LINES_PER_MINUTE_MAX) + 1 : 1;
    minute = now;
    return lines <= LINES_PER_MINUTE_MAX;
  }

  private String message(PeerId peer, Set<String> names) {
    return MESSAGE + " by the other node. Remedy there: " + remedies.apply(peer, names);
  }

  /** Returns the step that admits each rejected peer. */
  public synchronized SortedMap<PeerId, String> remedies() {
    SortedMap<PeerId, String> all = new TreeMap<>();
    peers.forEach((peer, names) -> all.put(peer, remedies.apply(peer, names)));
    return all;
  }

  /** Forgets a peer that has been named. Its next rejection is noted again. */
  public synchronized void remove(PeerId peer) {
    peers.remove(peer);
  }
}
