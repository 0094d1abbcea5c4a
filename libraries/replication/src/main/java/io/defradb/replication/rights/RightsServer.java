package io.defradb.replication.rights;

import io.defradb.db.Transaction;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamHandler;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.rpc.SingleMessages;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Responds to the requests of the rights protocol. Thread-safe and non-blocking. */
final class RightsServer implements StreamHandler {
  private static final int REQUESTS_MAX = 64;
  private static final int FAIR_REQUESTS = 8;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final RightsContext context;
  private final Subscribers subscribers;
  private final Consumer<PeerId> noticed;
  private final FairShareLimiter<PeerId> limiter =
      new FairShareLimiter<>(REQUESTS_MAX, FAIR_REQUESTS);

  /** Creates the server. {@code noticed} receives the peers that report new rights. */
  RightsServer(RightsContext context, Subscribers subscribers, Consumer<PeerId> noticed) {
    this.context = context;
    this.subscribers = subscribers;
    this.noticed = noticed;
  }

  @Override
  public void opened(Stream stream) {
    PeerId peer = stream.remotePeer();
    SingleMessages.serve(
        stream,
        limiter,
        RightsRequest.BYTES_MAX,
        READ_TIMEOUT,
        message -> context.later(() -> respond(peer, RightsRequest.decode(message)).encode()));
  }

  private RightsPage respond(PeerId peer, RightsRequest request) {
    if (request instanceof RightsRequest.Notice) {
      noticed.accept(peer);
      return RightsPage.EMPTY;
    }
    while (true) {
      boolean wasRecording = context.known().isRecording();
      try (Transaction transaction = context.database().begin(true)) {
        SortedMap<String, Offer> offers = context.peers().offers(transaction, peer);
        if (wasRecording || offers.isEmpty()) {
          return request instanceof RightsRequest.Lookup lookup
              ? new PageBuilder(transaction, context.known(), offers).lookup(lookup)
              : changes(transaction, peer, offers, (RightsRequest.Changes) request);
        }
      }
      context.known().recordRevocations(); // before the snapshot, so that no revocation is missed
    }
  }

  private RightsPage changes(
      Transaction transaction,
      PeerId peer,
      SortedMap<String, Offer> offers,
      RightsRequest.Changes request) {
    var requested = new TreeMap<>(offers);
    requested.keySet().retainAll(request.collectionIds());
    RightsPage page =
        new PageBuilder(transaction, context.known(), requested).changes(request.position());
    if (!page.isMore()) {
      subscribers.add(peer, Offer.hash(offers.values()), transaction.log().newestSeq());
    }
    return page;
  }
}
