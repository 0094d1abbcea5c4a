package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.multistream.Negotiation;
import io.defradb.libp2p.multistream.Proposal;
import io.defradb.libp2p.multistream.Response;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.Security;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades a raw libp2p transport connection: runs the security handshake that authenticates the
 * peer, and negotiates the stream multiplexer.
 */
final class Upgrader {
  private final PeerId self;
  private final List<Security> securities;
  private final Muxer.Factory muxer;
  private final Duration limit;

  Upgrader(PeerId self, List<Security> securities, Muxer.Factory muxer, Duration limit) {
    this.self = self;
    this.securities = List.copyOf(securities);
    this.muxer = muxer;
    this.limit = limit;
  }

  /**
   * Secures a connection. Call it on the pipe's event loop; the stage completes there. On failure
   * the pipe is closed.
   */
  CompletionStage<SecuredConnection> upgrade(
      Pipe raw, boolean isDialer, @Nullable PeerId expected) {
    var done = new CompletableFuture<SecuredConnection>();
    EventLoop.Timer timer =
        raw.loop()
            .schedule(
                limit,
                () ->
                    done.completeExceptionally(
                        new DefraException(ErrorCode.PEER_TIMEOUT, "the handshake took too long")));
    PipeNegotiation.run(raw, security(isDialer))
        .thenCompose(
            name -> byName(name).secure(raw, isDialer, expected, List.of(muxer.protocol())))
        .thenCompose(secured -> muxed(secured, isDialer))
        .whenComplete((upgraded, failure) -> {
          if (failure != null) {
            done.completeExceptionally(Failures.unwrap(failure));
          } else if (!done.complete(upgraded)) {
            upgraded.link().close();
          }
        });
    return done.whenComplete((upgraded, failure) -> {
      timer.cancel();
      if (failure != null) {
        raw.close();
      }
    });
  }

  private CompletionStage<SecuredConnection> muxed(Security.Secured secured, boolean isDialer) {
    if (secured.peer().equals(self)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the peer is this host itself");
    }
    if (secured.muxer() != null) {
      return CompletableFuture.completedStage(connection(secured, isDialer));
    }
    return PipeNegotiation.run(secured.pipe(), negotiation(isDialer, List.of(muxer.protocol())))
        .thenApply(name -> connection(secured, isDialer));
  }

  private SecuredConnection connection(Security.Secured secured, boolean isDialer) {
    return new SecuredConnection(
        secured.pipe(), secured.peer(), listener -> muxer.over(secured.pipe(), isDialer, listener));
  }

  private static Negotiation negotiation(boolean isDialer, List<String> names) {
    return isDialer ? new Proposal(names) : new Response(names::contains);
  }

  /**
   * Negotiates the security protocol. Those not yet ready are proposed last, and accepted only if
   * none is ready.
   */
  private Negotiation security(boolean isDialer) {
    List<String> ready = names(Security::isReady);
    List<String> others = names(it -> !it.isReady());
    if (!isDialer) {
      return negotiation(false, ready.isEmpty() ? others : ready);
    }
    List<String> readyFirst = new ArrayList<>(ready);
    readyFirst.addAll(others);
    return negotiation(true, readyFirst);
  }

  private List<String> names(Predicate<Security> which) {
    return securities.stream().filter(which).map(Security::protocol).toList();
  }

  private Security byName(String name) {
    return securities.stream()
        .filter(security -> security.protocol().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
