package io.defradb.fleet.peer;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.SingleMessages;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Spreads the fleet's records over admitted connections, and carries reports to the hubs. Each
 * message has the sender's inventory, and a member requests records when its peer's inventory
 * differs. Nothing is sent while nothing changes. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures reset the stream
public final class RecordExchange
    implements ConnectionListener, ProtocolServer.OfRequests<Session, Fields> {
  public static final String PROTOCOL = "/defradb-jvm/fleet/records/1.0.0";

  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(5));

  private static final int RESPONSE_BYTES_MAX = 12 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The limit of responses that wait for slow peers. */
  private static final int UNSENT_KILOBYTES_MAX = 32 << 10;

  public final RejectionSamples samples = new RejectionSamples();

  private final Membership membership;
  private final Scheduler scheduler;
  private final RecordMessages messages;

  private final FairShareLimiter<PeerId> unsent = new FairShareLimiter<>(UNSENT_KILOBYTES_MAX, 8);

  private volatile Runnable onReportRequest = () -> {};
  private volatile Consumer<Set<String>> onAcknowledgement = ids -> {};

  public RecordExchange(Membership membership, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.membership = membership;
    this.messages = new RecordMessages(membership);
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

  /** On a hub, times the responses over busy connections. Call it before {@link #update}. */
  public void watchCongestion() {
    for (Session session : membership.sessions().all()) {
      if (session.congestion.poll(session.connection.loop().nanoTime())) {
        membership.recordContact(session.peer(), null); // the other hubs then get the presence
      }
    }
  }

  /**
   * On a hub, sets for each device the reason why this hub lacks overdue changes for it, or an
   * empty text. Call it before {@link #update}, which tells the devices of each change.
   */
  public void setDelays(Function<PeerId, String> delays) {
    membership.sessions().all().forEach(session -> session.setDelay(delays.apply(session.peer())));
  }

  /** On a device, returns why a hub lacks overdue changes for it. */
  public Optional<String> delayAt(PeerId hub) {
    return membership
        .sessions()
        .newest(hub)
        .map(session -> session.remoteDelay)
        .filter(sentence -> !sentence.isEmpty());
  }

  /** Sends a report to a hub, if it is connected. */
  public void report(PeerId hub, MemberReport report) {
    for (Session session : membership.sessions().of(hub)) {
      session.queue(report);
      update(session);
    }
  }

  /** Asks a member to send a report now, and returns whether it is connected to this hub. */
  public boolean requestReport(PeerId member) {
    List<Session> sessions = membership.sessions().of(member);
    for (Session session : sessions) {
      session.needReport();
      task(session).requestUrgently(Duration.ZERO);
    }
    return !sessions.isEmpty();
  }

  /** Sets the listener that is called when a hub asks for a report. It must not block. */
  public void onReportRequest(Runnable listener) {
    onReportRequest = listener;
  }

  /** Sets the listener for the IDs of entries that an operator has acknowledged at a hub. */
  public void onAcknowledgement(Consumer<Set<String>> listener) {
    onAcknowledgement = listener;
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
    task(session).requestUrgently(Duration.ZERO);
    return () -> session.isCurrent(request, Inventory.of(membership.records().require()));
  }

  /** Connects to a member, and completes when this node has the records that the member had. */
  public CompletionStage<Void> catchUp(PeerAddresses member) {
    return membership
        .host()
        .connect(member)
        .thenCompose(connection ->
            membership
                .sessions()
                .of(connection)
                .filter(session -> session.pulls(Inventory.of(membership.records().require())))
                .map(session -> session.firstResponse)
                .orElse(CompletableFuture.completedFuture(null)));
  }

  private void updateHubs() {
    membership
        .records()
        .state()
        .filter(FleetState::isHub)
        .ifPresent(state -> membership.sessions().ofHubs(state).forEach(this::update));
  }

  private void update(Session session) {
    if (needsRequest(membership.records().require(), session)) {
      task(session).request();
    }
  }

  private Task task(Session session) {
    return session.task(() ->
        scheduler.task(
            "Exchanging the fleet's records", session.peer(), BACKOFF, () -> request(session)));
  }

  private boolean needsRequest(FleetState state, Session session) {
    return session.connection.isOpen()
        && !state.isRevoked(session.peer())
        && state.member().isPresent()
        && session.needsRequest(Inventory.of(state), messages.registryVersion(state, session));
  }

  private CompletionStage<Outcome> request(Session session) {
    FleetState state = membership.records().require();
    if (!needsRequest(state, session)) {
      return Outcome.DONE.now();
    }
    Session.Request request =
        session.begin(
            Inventory.of(state),
            messages.registryVersion(state, session),
            membership.clock().instant());
    Bytes message = samples.addTo(messages.request(state, request)).encode();
    return session
        .connection
        .open(List.of(PROTOCOL))
        .thenCompose(stream -> SingleMessages.request(stream, message, RESPONSE_BYTES_MAX, TIMEOUT))
        .thenApplyAsync(
            response -> {
              Fields fields = Fields.decode(response);
              if (fields.has("acknowledged") && state.isHub(session.peer())) {
                onAcknowledgement.accept(Set.copyOf(fields.list("acknowledged", String.class)));
              }
              messages.accept(session, request, fields);
              session.firstResponse.complete(null);
              updateHubs();
              return Outcome.AGAIN;
            },
            membership.workers());
  }

  @Override
  public Protocol<Session, Fields> protocol() {
    var limits = new Protocol.Limits(256 << 10, TIMEOUT, 1024, 2);
    return Protocol.message(
        PROTOCOL,
        limits,
        Fields::decode,
        new Check<>(
            "member",
            (gate, peer, connection) ->
                Optional.ofNullable(connection).flatMap(membership.sessions()::of).orElseThrow()));
  }

  @Override
  public CompletionStage<Bytes> respond(Session session, Fields request) {
    return CompletableFuture.supplyAsync(
        () -> {
          Bytes response = messages.respond(session, request).encode();
          samples.accept(session.peer(), request);
          if (request.isSet("wantsReport")
              && membership.records().require().isHub(session.peer())) {
            onReportRequest.run();
          }
          if (!unsent.tryAcquire(session.peer(), kilobytes(response))) {
            throw new DefraException(ErrorCode.BUSY, "too many responses wait for slow peers");
          }
          // The permits are held only from the sending on, because a failed sync prevents it.
          unsent.release(session.peer(), kilobytes(response));
          return response;
        },
        membership.workers());
  }

  @Override
  public void sent(Session session, Bytes response, CompletionStage<Void> taken) {
    if (unsent.tryAcquire(session.peer(), kilobytes(response))) {
      taken.whenComplete((done, failure) -> unsent.release(session.peer(), kilobytes(response)));
    }
    update(session);
    updateHubs();
  }

  private static int kilobytes(Bytes response) {
    return 1 + (response.length() >> 10);
  }
}
