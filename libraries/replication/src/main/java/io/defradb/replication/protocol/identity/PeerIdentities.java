package io.defradb.replication.protocol.identity;

import io.defradb.acp.Principal;
import io.defradb.cache.LruMap;
import io.defradb.db.account.Notice;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.identity.UnfitTokenException;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.push.CborFields;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.rpc.RpcException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Authenticates connected peers for access control by requesting their identity tokens, and proves
 * this node's identity to them. A peer proves its identity with a token issued for the requesting
 * node. A result is cached for one hour or until the peer disconnects, a failure only for a few
 * seconds. Thread-safe and non-blocking.
 */
public final class PeerIdentities
    implements ConnectionListener, ProtocolServer.OfRequests<PeerId, String> {
  public static final String METHOD = "GetIdentity";

  private static final Logger LOG = Loggers.get("net");

  /** The errors of a token that is not valid at this node's time. */
  private static final Pattern TIME_ERROR = Pattern.compile("\"(exp|iat|nbf)\" not satisfied");

  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(24);
  private static final Duration KEPT = Duration.ofHours(1);
  private static final Duration FAILURE_KEPT = Duration.ofSeconds(5);
  private static final int PEERS_MAX = 4096;
  private static final String PEER_ID = "PeerID";
  private static final String TOKEN = "IdentityToken";

  private final RpcClient client;
  private final PeerId self;
  private final @Nullable Identity identity;
  private final InstantSource clock;
  private final Predicate<PeerId> isMember;
  private final Map<PeerId, Known> known = new LruMap<>(PEERS_MAX);

  /** The connected peers whose last token failed because of a clock. Guarded by {@code known}. */
  private final Map<PeerId, Problem> clockProblems = new LruMap<>(PEERS_MAX);

  /** A cached result; {@code until} is {@code null} while the request is running. */
  private record Known(CompletableFuture<Principal> principal, @Nullable Instant until) {}

  /**
   * Creates the service. {@code identity} is this node's own, {@code null} = none. {@code isMember}
   * selects the peers that get protected documents without a token, so that their clocks do not
   * matter.
   */
  public PeerIdentities(
      RpcClient client,
      PeerId self,
      @Nullable Identity identity,
      InstantSource clock,
      Predicate<PeerId> isMember) {
    this.isMember = isMember;
    this.client = client;
    this.self = self;
    this.identity = identity;
    this.clock = clock;
  }

  /**
   * Returns the peer's identity, or the anonymous one if it proves none. Fails if the peer cannot
   * be asked now, so that decisions that depend on it can be postponed.
   */
  public CompletionStage<Principal> prove(PeerId peer) {
    var pending = new CompletableFuture<Principal>();
    synchronized (known) {
      Known kept = known.get(peer);
      if (kept != null && (kept.until == null || kept.until.isAfter(clock.instant()))) {
        return kept.principal;
      }
      known.put(peer, new Known(pending, null));
    }
    requestIdentity(peer)
        .whenComplete((principal, failure) -> {
          Duration lifetime = failure == null && !principal.isAnonymous() ? KEPT : FAILURE_KEPT;
          synchronized (known) {
            known.computeIfPresent(
                peer,
                (same, current) ->
                    current.principal == pending
                        ? new Known(pending, clock.instant().plus(lifetime))
                        : current);
          }
          if (failure == null) {
            pending.complete(principal);
          } else {
            pending.completeExceptionally(failure);
          }
        });
    return pending;
  }

  private CompletionStage<Principal> requestIdentity(PeerId peer) {
    byte[] request = new CborWriter(64).mapHeader(1).text(PEER_ID).text(self.toString()).toBytes();
    return client
        .call(peer, METHOD, Bytes.wrap(request), LIMIT)
        .handle((reply, failure) -> {
          if (failure == null) {
            return principal(peer, reply);
          }
          Throwable cause = Causes.of(failure);
          if (cause instanceof RpcException) { // the peer does not reveal its identity
            return Principal.ANONYMOUS;
          }
          throw new CompletionException(cause);
        });
  }

  private Principal principal(PeerId peer, Bytes reply) {
    try {
      Bytes token = token(reply);
      if (token == null) {
        return Principal.ANONYMOUS;
      }
      String did = BearerTokens.verify(token.toUtf8(), self.toString(), clock.instant()).did();
      synchronized (known) {
        clockProblems.remove(peer);
      }
      return new Principal(did);
    } catch (DefraException unproved) {
      if (unproved instanceof UnfitTokenException unfit
          && TIME_ERROR.matcher(unfit.text()).find()
          && !isMember.test(peer)) {
        noteWrongClock(peer, unfit);
      }
      return Principal.ANONYMOUS;
    }
  }

  private void noteWrongClock(PeerId peer, UnfitTokenException unfit) {
    Problem problem =
        Problem.ofConnection(
            Notice.WRONG_CLOCK,
            "the peer cannot prove its identity, and gets no protected documents: "
                + unfit.explanation()
                + ". Correct the clocks of both nodes");
    synchronized (known) {
      if (clockProblems.put(peer, problem) == null) {
        LOG.atWarn()
            .addKeyValue("Peer", peer)
            .addKeyValue("Cause", problem.cause().label())
            .addKeyValue("Error", problem.text())
            .log("Rejected the identity of a peer");
      }
    }
  }

  /** Returns the problem of a connected peer that counts as anonymous because a clock is wrong. */
  public Optional<Problem> problem(PeerId peer) {
    synchronized (known) {
      return Optional.ofNullable(clockProblems.get(peer)).filter(problem -> !isMember.test(peer));
    }
  }

  private static @Nullable Bytes token(Bytes reply) {
    var fields = new CborFields(reply);
    Bytes token = null;
    while (fields.hasNext()) {
      boolean isToken = fields.next().equalsIgnoreCase(TOKEN);
      if (isToken && fields.value().peek() == CborReader.Type.BYTES) {
        token = fields.value().bytes();
      } else {
        fields.skip();
      }
    }
    return token;
  }

  /** Removes the cached identity, because the peer may reconnect with another one. */
  @Override
  public void disconnected(Connection connection) {
    synchronized (known) {
      known.remove(connection.remotePeer());
      clockProblems.remove(connection.remotePeer());
    }
  }

  @Override
  public Protocol<PeerId, String> protocol() {
    return Protocol.call(METHOD, PeerIdentities::audience, Check.NONE);
  }

  private static String audience(Bytes request) {
    var fields = new CborFields(request);
    String audience = "";
    while (fields.hasNext()) {
      if (fields.next().equalsIgnoreCase(PEER_ID)) {
        audience = fields.value().text();
      } else {
        fields.skip();
      }
    }
    return audience;
  }

  /**
   * Proves this node's identity. It issues a token only for the caller itself; with a token for
   * another peer, the caller could impersonate this node there.
   */
  @Override
  public CompletionStage<Bytes> respond(PeerId caller, String audience) {
    if (!audience.equals(caller.toString())) {
      throw new DefraException(
          ErrorCode.PEER_FAULT, "tokens are issued for the caller only", "PeerID", audience);
    }
    var reply = new CborWriter(256).mapHeader(1).text(TOKEN);
    if (identity == null) {
      reply.nullValue();
    } else {
      // The token has no beginning, so that a caller whose clock is behind accepts it.
      Duration untilExpiry = Duration.between(Instant.EPOCH, clock.instant()).plus(TOKEN_LIFETIME);
      String token = BearerTokens.mint(identity, audience, Instant.EPOCH, untilExpiry);
      reply.bytes(Bytes.utf8(token));
    }
    return CompletableFuture.completedFuture(Bytes.wrap(reply.toBytes()));
  }
}
