package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.LinkException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to a libp2p peer, which races staggered dials to its addresses. The next
 * dial starts after a short delay or as soon as one fails. The first connection wins and the others
 * are closed. Used on the host's event loop only.
 */
final class PeerDial {
  private static final int ADDRESSES_MAX = 128;

  /** Number of failed addresses that an error names. */
  private static final int REPORTED_MAX = 4;

  /** Delay of relayed addresses, so that a direct connection usually comes first. */
  private static final Duration RELAY_DELAY = Duration.ofMillis(500);

  /**
   * Minimum lead of QUIC over TCP to a far peer, also if all addresses are dialled at once. In hole
   * punching between hosts of this library, both sides wait equally long, so their TCP dials still
   * meet.
   */
  private static final Duration QUIC_LEAD = Duration.ofMillis(250);

  private final PeerId peer;
  private final EventLoop loop;
  private final HostSettings settings;
  private final FailedDials backoff;
  private final BiFunction<Multiaddr, Duration, CompletionStage<HostConnection>> attempt;
  private final Function<Multiaddr, CompletionStage<List<Multiaddr>>> names;
  private final Set<Multiaddr> tried = new HashSet<>();
  private final CompletableFuture<Connection> result = new CompletableFuture<>();
  private final Map<Multiaddr, DefraException> failures = new LinkedHashMap<>();
  private Queue<Multiaddr> waiting;
  private int running;
  private EventLoop.@Nullable Timer stagger;

  /**
   * Creates a dial without starting it.
   *
   * @param attempt dials one address with a timeout; completes on any event loop
   * @param names resolves a {@code /dnsaddr} to addresses of the peer
   */
  PeerDial(
      PeerId peer,
      List<Multiaddr> addresses,
      EventLoop loop,
      HostSettings settings,
      FailedDials backoff,
      BiFunction<Multiaddr, Duration, CompletionStage<HostConnection>> attempt,
      Function<Multiaddr, CompletionStage<List<Multiaddr>>> names) {
    this.peer = peer;
    this.loop = loop;
    this.settings = settings;
    this.backoff = backoff;
    this.attempt = attempt;
    this.names = names;
    this.waiting = new ArrayDeque<>(bestFirst(addresses));
  }

  /**
   * Sorts direct addresses before relayed ones, and each kind from near to far. QUIC connects with
   * fewer round trips, so it comes first where these are long; nearby, TCP transfers more.
   */
  private static List<Multiaddr> bestFirst(List<Multiaddr> addresses) {
    List<Multiaddr> sorted = new ArrayList<>(addresses);
    sorted.sort( // stable
        Comparator.comparing(Multiaddr::isRelayed)
            .thenComparing(Multiaddr::reach)
            .thenComparing(address -> isFar(address) != isQuic(address)));
    return sorted;
  }

  private static boolean isFar(Multiaddr address) {
    return address.reach() == AddressReach.PUBLIC;
  }

  private static boolean isQuic(Multiaddr address) {
    return address.has(AddressProtocol.QUIC_V1);
  }

  /** Notes an address that is not dialled because it failed recently, for the error message. */
  void skip(Multiaddr address) {
    backoff
        .failure(FailedDials.target(peer, address))
        .ifPresent(cause -> failures.put(address, cause));
  }

  CompletableFuture<Connection> start() {
    next();
    return result;
  }

  /** Adds addresses requested during the dial. Those not tried yet are dialled next. */
  void add(List<Multiaddr> addresses) {
    var first = new LinkedHashSet<>(bestFirst(addresses));
    first.removeAll(tried);
    if (!first.isEmpty() && tried.size() + waiting.size() < ADDRESSES_MAX) {
      first.addAll(waiting);
      waiting = new ArrayDeque<>(first);
      next();
    }
  }

  CompletableFuture<Connection> result() {
    return result;
  }

  private void next() {
    cancelStagger();
    if (result.isDone()) {
      return;
    }
    if (running < settings.dialsOfPeerMax() && !waiting.isEmpty()) {
      Multiaddr address = waiting.remove();
      dial(address);
      stagger = loop.schedule(pause(address, waiting.peek()), this::next);
    } else if (running == 0) {
      end(unreachable());
    }
  }

  /** Returns the time between the starts of two dials. */
  private Duration pause(Multiaddr address, @Nullable Multiaddr following) {
    Duration usual = settings.dialStagger();
    if (following == null) {
      return usual;
    }
    if (following.isRelayed() && !address.isRelayed()) {
      return RELAY_DELAY;
    }
    boolean isLastQuic = isFar(address) && isQuic(address) && !isQuic(following);
    return isLastQuic && usual.compareTo(QUIC_LEAD) < 0 ? QUIC_LEAD : usual;
  }

  private void dial(Multiaddr address) {
    boolean isNear = address.reach() != AddressReach.PUBLIC && !address.isRelayed();
    Duration limit = isNear ? settings.dialPrivateLimit() : settings.dialPublicLimit();
    running++;
    tried.add(address);
    if (address.has(AddressProtocol.DNSADDR) && !address.isRelayed()) {
      names
          .apply(address)
          .whenComplete((found, failure) -> loop.execute(() -> resolved(address, found, failure)));
      return;
    }
    attempt
        .apply(address, limit)
        .whenComplete(
            (connection, failure) -> loop.execute(() -> done(address, connection, failure)));
  }

  private void resolved(
      Multiaddr name, @Nullable List<Multiaddr> found, @Nullable Throwable failure) {
    running--;
    if (found != null) {
      add(found);
    } else {
      failed(name, failure);
    }
    next();
  }

  private void done(
      Multiaddr address, @Nullable HostConnection connection, @Nullable Throwable failure) {
    running--;
    if (connection != null) {
      backoff.reached(FailedDials.target(peer, address));
      cancelStagger();
      boolean isFirst = result.complete(connection);
      // If several connections open at once, only the client closes the surplus ones.
      if (!isFirst && connection.isOutbound() && !isDirectAfterRelay(connection)) {
        connection.close();
      }
      return;
    }
    failed(address, failure);
    next();
  }

  private void failed(Multiaddr address, @Nullable Throwable failure) {
    DefraException cause = Failures.unwrap(Objects.requireNonNull(failure));
    backoff.failed(FailedDials.target(peer, address), loop.nanoTime(), cause);
    failures.put(address, cause);
  }

  /** Returns whether the connection is direct, while the first one leads through a relay. */
  private boolean isDirectAfterRelay(HostConnection connection) {
    Connection first = result.isCompletedExceptionally() ? null : result.getNow(null);
    return first != null
        && first.remoteAddress().isRelayed()
        && !connection.remoteAddress().isRelayed();
  }

  private void end(DefraException failure) {
    cancelStagger();
    result.completeExceptionally(failure);
  }

  private void cancelStagger() {
    if (stagger != null) {
      stagger.cancel();
    }
  }

  /** Returns the error of the dial. A failure that an operator can remove is its cause. */
  private DefraException unreachable() {
    Map<String, Object> context = new LinkedHashMap<>(Map.of("PeerID", peer));
    for (Map.Entry<Multiaddr, DefraException> failure : failures.entrySet()) {
      Optional<LinkException> cause = LinkException.find(failure.getValue());
      if (cause.isPresent()) {
        context.put("Address", failure.getKey());
        return new DefraException(
            ErrorCode.PEER_UNREACHABLE, "failed to dial", context, cause.get());
      }
    }
    String reasons =
        failures.entrySet().stream()
            .limit(REPORTED_MAX)
            .map(failure -> failure.getValue().getMessage() + " (" + failure.getKey() + ")")
            .collect(Collectors.joining("; "));
    context.put("Reason", failures.isEmpty() ? "no addresses of the peer are known" : reasons);
    return new DefraException(ErrorCode.PEER_UNREACHABLE, "failed to dial", context, null);
  }
}
