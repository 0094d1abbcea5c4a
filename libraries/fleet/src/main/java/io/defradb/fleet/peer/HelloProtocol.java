package io.defradb.fleet.peer;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.OpenFileLimits;
import io.defradb.fleet.hub.Enrolment;
import io.defradb.fleet.hub.JoinRequest;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.state.FleetState;
import io.defradb.identity.Identity;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionGate;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.autonat.AddressCheckService;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.reader.ContributedCommits;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves and sends the hello of each connection. It admits only the members of the fleet and the
 * listed peers to a host, and disconnects them when they cease to be members. Thread-safe and
 * non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure ends in a verdict or a time limit
public final class HelloProtocol
    implements ConnectionGate,
        ConnectionListener,
        ProtocolServer.OfRequests<HelloProtocol.Attempt, Fields> {
  public static final String PROTOCOL = "/defradb-jvm/fleet/hello/1.0.0";

  private static final Logger LOG = Loggers.get("fleet");
  private static final int MESSAGE_BYTES_MAX = 128 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int WARNINGS_PER_MINUTE = 10;

  /** The longest time for which a hub that starts lets devices wait for the other hubs' records. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(3);

  /** The time in which a rejected peer can read the reason. */
  private static final Duration LINGER = Duration.ofSeconds(3);

  private final Membership membership;
  private final Handshake handshake;
  private final int hubConnections = OpenFileLimits.ofProcess().hubConnections();
  private final RateLimiter<PeerId> warnings;
  private final LongAdder rejected = new LongAdder();

  /** The verdicts of inbound connections whose hello has not arrived. */
  private final Map<Connection, CompletableFuture<Void>> expected = new ConcurrentHashMap<>();

  /** A hub responds to the hellos of devices only when this is complete. */
  private final CompletableFuture<Void> informed = new CompletableFuture<>();

  private volatile @Nullable Join join;
  private volatile @Nullable Offer offer;
  private volatile @Nullable RejectedException rejection;

  private record Join(JoinToken token, @Nullable Identity identity) {}

  /** The token of a node that is a member already, and the result of redeeming it. */
  private record Offer(Join join, CompletableFuture<Void> verdict) {}

  /** The only hello of an inbound connection. It is admitted unless {@code rejection} is set. */
  record Attempt(
      Connection connection,
      CompletableFuture<Void> verdict,
      AtomicReference<DefraException> rejection) {}

  /** Creates the gate. {@code instance} is a random number that identifies this process. */
  public HelloProtocol(
      Membership membership,
      Enrolment enrolment,
      ReportMarks restored,
      ContributedCommits contributed,
      long instance) {
    this.membership = membership;
    this.handshake = new Handshake(membership, enrolment, restored, contributed, instance);
    this.warnings =
        RateLimiter.ofMinute(1, WARNINGS_PER_MINUTE, membership.host().loop().nanoTime());
  }

  /** Starts to check the host's new connections. */
  public void guard() {
    Host host = membership.host();

    host.listen(this);
    host.guard(this);
  }

  /**
   * Lets a hub admit devices once it has asked the other hubs, which may have revoked a device
   * while it was down or after its backup. Call it once, at the start.
   */
  public void admitDevicesAfter(List<CompletableFuture<Void>> requests) {
    CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
        .whenComplete((done, failure) -> informed.complete(null));
    if (!informed.isDone()) {
      membership.host().loop().schedule(CATCH_UP_TIME, () -> informed.complete(null));
    }
  }

  /** Redeems a token on the next connection to its hub, and admits no other peer until then. */
  public void joinWith(JoinToken token, @Nullable Identity identity) {
    join = new Join(token, identity);
  }

  /**
   * Redeems a member's token on the next connection to its hub. The member keeps its certificate
   * until then, and also if the hub rejects the token.
   *
   * @return fails with a {@link RejectedException} if the hub rejects the token
   */
  public CompletableFuture<Void> offer(JoinToken token, @Nullable Identity identity) {
    var next = new Offer(new Join(token, identity), new CompletableFuture<>());
    offer = next;
    return next.verdict;
  }

  /** Returns why a hub has rejected this node, unless a hub has admitted it since. */
  public Optional<RejectedException> rejection() {
    return Optional.ofNullable(rejection);
  }

  /** Returns whether this member knows that it is revoked, from its records or from a hub. */
  public boolean isSelfRevoked() {
    return membership.records().state().filter(state -> state.isRevoked(state.self())).isPresent()
        || rejection().filter(RejectedException::isRevocation).isPresent();
  }

  /** Returns the number of connections that this node has not admitted. */
  public long countRejected() {
    return rejected.sum();
  }

  @Override
  public CompletionStage<?> check(Connection connection) {
    PeerId peer = connection.remotePeer();
    Join pending = join;
    FleetState state = membership.records().state().orElse(null);
    if (pending != null) {
      return connection.isOutbound() && peer.equals(pending.token.hub().id())
          ? dial(connection, joinHello(pending)).thenRun(() -> join = null)
          : reject(connection, "this node has not joined its fleet yet");
    }
    if (state == null || state.listed(peer).isPresent()) {
      return CompletableFuture.completedFuture(null);
    }
    if (!connection.isOutbound()) {
      return expect(connection);
    }
    if (state.isRevoked(peer)) {
      return reject(connection, Membership.REVOKED);
    }
    Offer open = offer;
    if (open != null && !open.verdict.isDone() && peer.equals(open.join.token.hub().id())) {
      return redeem(connection, state, open);
    }
    return state.isHub() && state.isHub(peer)
        ? CompletableFuture.supplyAsync(
                () -> handshake.helloToHub(state, peer), membership.workers())
            .thenComposeAsync(hello -> dial(connection, hello), connection.loop())
        : dial(connection, handshake.hello(state));
  }

  private CompletionStage<Void> redeem(Connection connection, FleetState state, Offer open) {
    return dial(connection, handshake.hello(state).put("join", joinRequest(open.join).toFields()))
        .whenComplete((admitted, failure) -> {
          if (failure == null) {
            open.verdict.complete(null);
          } else if (Causes.of(failure) instanceof RejectedException reason) {
            open.verdict.completeExceptionally(reason);
          }
        });
  }

  private Fields joinHello(Join pending) {
    return handshake.joinHello(pending.token, joinRequest(pending));
  }

  private JoinRequest joinRequest(Join pending) {
    Host host = membership.host();
    return JoinRequest.create(pending.token, host.id(), pending.identity, host.addresses());
  }

  private CompletionStage<Void> reject(Connection connection, String reason) {
    count(connection, reason);
    return CompletableFuture.failedFuture(Membership.rejection(reason));
  }

  private void count(Connection connection, String reason) {
    rejected.increment();
    if (warnings.tryAcquire(connection.remotePeer(), connection.loop().nanoTime())) {
      LOG.atWarn()
          .addKeyValue("Peer", connection.remotePeer())
          .addKeyValue("Address", connection.remoteAddress())
          .addKeyValue("Reason", reason)
          .log("Rejected a connection");
    }
  }

  private CompletionStage<Void> dial(Connection connection, Fields hello) {
    return connection
        .open(List.of(PROTOCOL))
        .thenCompose(
            stream -> SingleMessages.request(stream, hello.encode(), MESSAGE_BYTES_MAX, TIMEOUT))
        .thenAcceptAsync(
            response -> handshake.accept(connection, hello, Fields.decode(response)),
            membership.workers())
        .whenComplete((admitted, failure) -> noteVerdict(connection, hello, failure))
        .exceptionallyCompose(failure ->
            Causes.of(failure) instanceof DefraException error
                    && error.code() == ErrorCode.PROTOCOL_NOT_SPOKEN
                ? reject(connection, "the peer belongs to no fleet, and is not listed in `peers`")
                : CompletableFuture.failedFuture(failure));
  }

  private void noteVerdict(Connection connection, Fields hello, @Nullable Throwable failure) {
    if (hello.has("join") || isHub(connection.remotePeer())) {
      if (failure == null) {
        rejection = null;
      } else if (Causes.of(failure) instanceof RejectedException reason) {
        if (rejection == null && !hello.has("join")) {
          LOG.atError()
              .addKeyValue("Hub", connection.remotePeer())
              .addKeyValue("Error", reason.getMessage())
              .log("A hub has rejected this node, so its changes stay local");
        }
        rejection = reason;
      }
    }
  }

  private CompletionStage<Void> expect(Connection connection) {
    var verdict = new CompletableFuture<Void>();
    expected.put(connection, verdict);
    EventLoop.Timer late =
        connection
            .loop()
            .schedule(
                TIMEOUT,
                () -> {
                  if (expected.remove(connection) != null) {
                    String reason =
                        "the peer has shown no certificate, and is not listed in `peers`";
                    if (connection.isOpen()) { // a member ends its dial of a revoked node at once
                      count(connection, reason);
                    }
                    verdict.completeExceptionally(Membership.rejection(reason));
                  }
                });
    return verdict.whenComplete((admitted, failure) -> late.cancel());
  }

  @Override
  public Protocol<Attempt, Fields> protocol() {
    var limits = new Protocol.Limits(MESSAGE_BYTES_MAX, TIMEOUT, 1024, 4);
    return Protocol.message(
        PROTOCOL,
        limits,
        Fields::decode,
        new Check<>(
            "first request",
            (gate, peer, connection) -> begin(Objects.requireNonNull(connection))));
  }

  private Attempt begin(Connection connection) {
    CompletableFuture<Void> verdict = expected.remove(connection);
    if (verdict == null) {
      throw Membership.rejection("a peer has one attempt per connection");
    }
    return new Attempt(connection, verdict, new AtomicReference<>());
  }

  @Override
  public CompletionStage<Bytes> respond(Attempt attempt, Fields hello) {
    return isHub(membership.host().id()) && !isHub(attempt.connection.remotePeer())
        ? informed.thenCompose(done -> judge(attempt, hello))
        : judge(attempt, hello);
  }

  private CompletionStage<Bytes> judge(Attempt attempt, Fields hello) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return handshake.respond(attempt.connection, hello).encode();
          } catch (DefraException error) {
            if (error.code() != ErrorCode.FORBIDDEN) {
              throw error;
            }
            attempt.rejection.set(error);
            return handshake.rejection(attempt.connection.remotePeer(), error).encode();
          }
        },
        membership.workers());
  }

  @Override
  public void sent(Attempt attempt, Bytes response, CompletionStage<Void> taken) {
    DefraException reason = attempt.rejection.get();
    if (reason == null) {
      attempt.verdict.complete(null);
    } else {
      attempt
          .connection
          .loop()
          .schedule(LINGER, () -> attempt.verdict.completeExceptionally(reason));
      count(attempt.connection, reason.getMessage());
    }
  }

  @Override
  public void failed(Attempt attempt, Throwable failure) {
    count(attempt.connection, String.valueOf(Causes.of(failure).getMessage()));
    attempt.verdict.completeExceptionally(failure);
  }

  @Override
  public boolean isOpen(String protocol) {
    return protocol.equals(PROTOCOL) || protocol.equals(AddressCheckService.DIAL_BACK_PROTOCOL);
  }

  @Override
  public boolean isNeeded(PeerId peer) {
    return isHub(peer) || isHub(membership.host().id());
  }

  private boolean isHub(PeerId peer) {
    return membership.records().state().filter(state -> state.isHub(peer)).isPresent();
  }

  @Override
  public int connectionsMax() {
    return isHub(membership.host().id()) ? hubConnections : 0;
  }

  /** Disconnects the peers that are no longer members, or have never been checked. */
  public void recheck() {
    membership.host().connections().forEach(this::recheck);
    for (Session session : membership.sessions().all()) {
      if (!session.connection.isOpen()) {
        disconnected(session.connection);
      }
    }
  }

  /** Checks a connection again, because the records may have changed during its handshake. */
  @Override
  public void connected(Connection connection) {
    recheck(connection);
  }

  private void recheck(Connection connection) {
    FleetState state = membership.records().state().orElse(null);
    PeerId peer = connection.remotePeer();
    if (state == null || state.listed(peer).isPresent() || !connection.isOpen()) {
      return;
    }
    try {
      Session session =
          membership
              .sessions()
              .of(connection)
              .orElseThrow(() -> Membership.rejection("the peer is not a member of the fleet"));
      membership.require(state, peer, session.certificate);
      if (membership.isChanged(state, session)) {
        connection.close();
      }
    } catch (DefraException reason) {
      count(connection, reason.getMessage());
      connection.close();
    }
  }

  @Override
  public void disconnected(Connection connection) {
    if (membership.sessions().remove(connection)) {
      membership.workers().execute(() -> membership.recordContact(connection.remotePeer(), null));
    }
  }
}
