package io.defradb.fleet.peer;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Spreads the fleet's records over admitted connections, and carries reports to the hubs. Each
 * message has the sender's inventory, and a member requests records when its peer's inventory
 * differs. Nothing is sent while nothing changes. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed request is repeated by retry()
public final class RecordExchange implements ConnectionListener {
  public static final String PROTOCOL = "/defradb-jvm/fleet/records/1.0.0";

  private static final Logger LOG = Loggers.get("fleet");
  private static final int REQUEST_BYTES_MAX = 256 << 10;
  private static final int RESPONSE_BYTES_MAX = 12 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int REQUESTS_MAX = 1024;

  /** The limit of responses that wait for slow peers. */
  private static final int UNSENT_KILOBYTES_MAX = 32 << 10;

  private final Membership membership;
  private final RecordMessages messages;
  private final FairShareLimiter<PeerId> requests = new FairShareLimiter<>(REQUESTS_MAX, 2);
  private final FairShareLimiter<PeerId> unsent = new FairShareLimiter<>(UNSENT_KILOBYTES_MAX, 8);

  public RecordExchange(Membership membership) {
    this.membership = membership;
    this.messages = new RecordMessages(membership);
  }

  /** Registers the protocol with the host. */
  public void start() {
    membership.host().handle(List.of(PROTOCOL), this::serve);
    membership.host().listen(this);
  }

  @Override
  public void connected(Connection connection) {
    membership.sessions().of(connection).ifPresent(this::update);
    updateHubs();
  }

  /** Contacts each member for which there is news, or which has news. */
  public void update() {
    membership.sessions().all().forEach(this::update);
  }

  /** Repeats the requests that have failed. */
  public void retry() {
    membership.sessions().all().forEach(Session::allowRetry);
    update();
  }

  /** Sends a report to a hub, if it is connected. */
  public void report(PeerId hub, MemberReport report) {
    for (Session session : membership.sessions().of(hub)) {
      session.queue(report);
      update(session);
    }
  }

  /**
   * Requests the records of a connection's peer now.
   *
   * @return tells whether this node has received the description that the peer has now, or a newer
   *     one
   */
  public BooleanSupplier refresh(Connection connection) {
    Session session = membership.sessions().of(connection).orElse(null);
    if (session == null) {
      return () -> false;
    }
    long request = session.needRequest();
    update(session);
    return () -> session.isCurrent(request, Inventory.of(membership.records().require()));
  }

  private void updateHubs() {
    membership
        .records()
        .state()
        .filter(FleetState::isHub)
        .ifPresent(state -> membership.sessions().ofHubs(state).forEach(this::update));
  }

  private void update(Session session) {
    FleetState state = membership.records().require();
    if (state.isRevoked(session.peer()) || state.member().isEmpty()) {
      return;
    }
    Session.Request request =
        session.begin(Inventory.of(state), messages.registryVersion(state, session));
    if (request == null) {
      return;
    }
    Bytes message = messages.request(state, request).encode();
    session
        .connection
        .open(List.of(PROTOCOL))
        .thenCompose(stream -> SingleMessages.request(stream, message, RESPONSE_BYTES_MAX, TIMEOUT))
        .thenAcceptAsync(
            response -> messages.accept(session, request, Fields.decode(response)),
            membership.workers())
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                update(session);
                updateHubs();
              } else {
                session.fail();
                LOG.atDebug()
                    .addKeyValue("Peer", session.peer())
                    .addKeyValue("Error", failure.getMessage())
                    .log("Exchanging the fleet's records failed");
              }
            });
  }

  private void serve(Stream stream) {
    Session session = membership.sessions().of(stream.connection()).orElse(null);
    if (session == null || !requests.tryAcquire(session.peer())) {
      stream.reset();
      return;
    }
    stream
        .readToEnd(REQUEST_BYTES_MAX, TIMEOUT)
        .thenApplyAsync(
            request -> messages.respond(session, Fields.decode(request)).encode(),
            membership.workers())
        .whenComplete(
            (response, failure) -> {
              requests.release(session.peer());
              if (failure == null) {
                send(stream, response);
                update(session);
                updateHubs();
              } else {
                stream.reset();
              }
            });
  }

  private void send(Stream stream, Bytes response) {
    int kilobytes = 1 + (response.length() >> 10);
    PeerId peer = stream.remotePeer();
    if (unsent.tryAcquire(peer, kilobytes)) {
      stream.write(response).whenComplete((taken, failure) -> unsent.release(peer, kilobytes));
      stream.closeWrite();
    } else {
      stream.reset();
    }
  }
}
