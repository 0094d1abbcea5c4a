package io.defradb.replication.job.erasure;

import io.defradb.db.Database;
import io.defradb.db.erasure.OrderProcessor;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import io.defradb.schedule.Scheduler;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Stores until when each peer was connected, so that an erasure names only the peers that can have
 * fetched its documents. Thread-safe.
 */
final class PeerContacts {
  private final Host host;
  private final Database database;
  private final OrderProcessor processor;
  private final Predicate<PeerId> isRemembered;
  private final PeerTasks tasks;

  /** Whether each peer understands orders, until the end of its connection is stored. */
  private final Map<PeerId, Boolean> identified = new ConcurrentHashMap<>();

  PeerContacts(
      Host host,
      Database database,
      OrderProcessor processor,
      Scheduler scheduler,
      Predicate<PeerId> isRemembered) {
    this.host = host;
    this.database = database;
    this.processor = processor;
    this.isRemembered = isRemembered;
    this.tasks =
        new PeerTasks(scheduler, "Remembering peers", Backoff.LOCAL, _ -> true, this::store);
  }

  /** Ends the contacts that were open when the node stopped. Call it before the host listens. */
  void start() {
    database
        .read(transaction -> new PeerRecords(transaction.local()).contacts())
        .forEach((peer, contact) -> {
          if (contact.lastSeq() == PeerRecords.CONNECTED) {
            tasks.request(PeerId.parse(peer));
          }
        });
  }

  /** Notes that a peer has connected, and replicates. Does not block. */
  void identified(PeerId peer, boolean isCapable) {
    if (isRemembered.test(peer)) {
      identified.put(peer, isCapable);
      tasks.request(peer);
    }
  }

  /** Stores again whether a peer is connected. Does not block. */
  void changed(PeerId peer) {
    if (identified.containsKey(peer)) {
      tasks.request(peer);
    }
  }

  /** Returns the IDs of the peers whose stored contact may not be up to date. */
  Set<String> recent() {
    return identified.keySet().stream().map(PeerId::toString).collect(Collectors.toSet());
  }

  private CompletionStage<Outcome> store(PeerId peer) {
    Boolean isCapable = identified.get(peer);
    boolean isConnected = isCapable != null && host.isConnected(peer) && isRemembered.test(peer);
    processor.write(transaction -> {
      var records = new PeerRecords(transaction.local());
      PeerRecords.Contact last = records.contact(peer.toString()).orElse(null);
      long seq = isConnected ? PeerRecords.CONNECTED : transaction.log().newestSeq();
      if (last != null || (isCapable != null && !records.isFull())) {
        boolean wasCapable = last != null && last.isCapable();
        records.putContact(
            peer.toString(),
            new PeerRecords.Contact(isCapable == null ? wasCapable : isCapable, seq));
      }
      return true;
    });
    identified.computeIfPresent(
        peer,
        (same, value) ->
            isConnected || (host.isConnected(peer) && isRemembered.test(peer)) ? value : null);
    return Outcome.DONE.now();
  }
}
