package io.defradb.libp2p.protocol.autonat;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.AddressOrigin;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Determines with AutoNAT which addresses of this libp2p host are publicly reachable, by requesting
 * dial-backs from connected peers. AutoNAT v2, which checks single addresses, is preferred to v1.
 * The state is used on the host's event loop only.
 */
public final class Reachability implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");

  /** Time in which further peers connect, or report the addresses of a new network. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

  /** Pause between the checks of different addresses. */
  private static final Duration NEXT_PAUSE = Duration.ofSeconds(1);

  /** The pauses after all peers have refused. They double while none checks an address. */
  private static final Backoff REFUSED_PAUSES =
      Backoff.doubling(Duration.ofSeconds(30), Duration.ofMinutes(15));

  /** Addresses that are checked at most. */
  private static final int ADDRESSES_MAX = 16;

  /** The reachability of this host for peers in other networks. */
  @PublicApi
  public enum State {
    UNKNOWN,
    REACHABLE,
    UNREACHABLE
  }

  /** A connected peer that can check addresses, and the way to ask it. */
  private record Server(Connection connection, DialBackClient client) {
    Refusal refusal() {
      return new Refusal(connection.remotePeer(), client.protocol());
    }
  }

  private record Refusal(PeerId peer, String protocol) {}

  /** The state and the addresses that justify it, which other threads see change together. */
  private record Result(State state, List<Multiaddr> reachable) {}

  private final NetworkHost host;
  private final ObservedAddresses observed;
  private final AddressReach reachMin;
  private final Consumer<State> listener;

  /** The versions of AutoNAT, preferred one first. */
  private final List<DialBackClient> clients;

  private final AddressVerdicts verdicts = new AddressVerdicts();

  /** The peers that were asked, in order, so that the next request goes to another one. */
  private final Set<PeerId> asked = new LinkedHashSet<>();

  /** The connected peers that did not check any of the addresses due. */
  private final Set<Refusal> refused = new HashSet<>();

  private int refusedRounds;

  /** True if no peer is left to query until {@link #retryNanos}, except for new ones. */
  private boolean areAllAsked;

  private long retryNanos;

  /** The addresses that the router forwards by port mapping. */
  private List<Multiaddr> mapped = List.of();

  private volatile Result result = new Result(State.UNKNOWN, List.of());
  private boolean isAsking;
  private boolean isAskingSoon;
  private boolean isClosed;
  private EventLoop.@Nullable Timer timer;

  private Reachability(
      NetworkHost host,
      ObservedAddresses observed,
      RandomGenerator random,
      AddressReach reachMin,
      Consumer<State> listener) {
    this.host = host;
    this.observed = observed;
    this.reachMin = reachMin;
    this.listener = listener;
    this.clients =
        List.of(
            AddressCheckClient.serve(host, random),
            new ConnectionSavingClient(new AutoNatV1Client(host.id(), observed)));
  }

  /**
   * Starts to ask peers.
   *
   * @param random generates numbers that peers must not be able to predict
   * @param listener receives every new state, on the host's event loop
   */
  public static Reachability watch(
      NetworkHost host,
      ObservedAddresses observed,
      RandomGenerator random,
      Consumer<State> listener) {
    return watch(host, observed, random, AddressReach.PUBLIC, listener);
  }

  /** Starts to ask peers about addresses that are at least so far away. */
  static Reachability watch(
      NetworkHost host,
      ObservedAddresses observed,
      RandomGenerator random,
      AddressReach reachMin,
      Consumer<State> listener) {
    var reachability = new Reachability(host, observed, random, reachMin, listener);
    host.listen(reachability.new Servers());
    observed.onNewIp(reachability::moved);
    host.onAddressesChanged(() -> host.loop().execute(reachability::updateMapped));
    return reachability;
  }

  /** Returns the latest state. Thread-safe. */
  public State state() {
    return result.state();
  }

  /** Returns the addresses at which peers have dialled this host. Thread-safe. */
  public List<Multiaddr> reachable() {
    return result.reachable();
  }

  /** Asks soon after a peer that can answer has connected, if something is to be checked. */
  private final class Servers implements ConnectionListener {
    @Override
    public void identified(Connection connection, Set<String> protocols) {
      boolean isServer = clients.stream().anyMatch(it -> protocols.contains(it.protocol()));
      if (isServer && !verdicts.due(addresses(), host.loop().nanoTime()).isEmpty()) {
        askSoon();
      }
    }
  }

  /** Asks all peers again, because this host has other addresses. */
  private void moved() {
    resetRefusals();
    refusedRounds = 0;
    askSoon();
  }

  /** Checks addresses again whose port mapping has begun or ended. */
  private void updateMapped() {
    List<Multiaddr> current = host.announced(AddressOrigin.MAPPED);
    if (!current.equals(mapped)) {
      mapped.forEach(verdicts::forget);
      current.forEach(verdicts::forget);
      mapped = current;
      moved();
    }
  }

  private void resetRefusals() {
    refused.clear();
    areAllAsked = false;
  }

  private void askSoon() {
    if (!isAskingSoon) { // further events do not postpone it
      isAskingSoon = true;
      plan(FIRST_PAUSE);
    }
  }

  private void plan(Duration pause) {
    if (timer != null) {
      timer.cancel();
    }
    if (!isClosed) {
      timer = host.loop().scheduleRecurring("Checking reachability", pause, this::ask);
    }
  }

  private void ask() {
    isAskingSoon = false;
    if (isAsking) {
      return;
    }
    List<Multiaddr> addresses = addresses();
    long now = host.loop().nanoTime();
    List<Multiaddr> due = verdicts.due(addresses, now);
    if (due.isEmpty()) {
      resetRefusals();
      plan(verdicts.pause(addresses, now));
      return;
    }
    if (areAllAsked && now - retryNanos >= 0) {
      resetRefusals();
    }
    Optional<Server> server = server();
    if (server.isEmpty()) {
      planRetry(now);
      conclude(addresses, true); // may find a new IP and ask sooner
      return;
    }
    PeerId peer = server.get().connection.remotePeer();
    asked.remove(peer);
    asked.add(peer);
    server
        .get()
        .client
        .check(server.get().connection, due)
        .whenComplete((results, failure) ->
            host.loop()
                .execute(() -> answered(server.get(), results == null ? Map.of() : results)));
    isAsking = true;
  }

  private void planRetry(long now) {
    if (!areAllAsked) {
      areAllAsked = true;
      retryNanos = now + REFUSED_PAUSES.step(refusedRounds++).toNanos();
    }
    plan(Duration.ofNanos(retryNanos - now));
  }

  private List<Multiaddr> addresses() {
    Set<Multiaddr> all = new LinkedHashSet<>(host.listenAddresses());
    all.addAll(mapped);
    all.addAll(observed.candidates());
    return all.stream()
        .filter(address -> address.reach().compareTo(reachMin) >= 0)
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /**
   * Returns a peer to ask: one with the preferred version of AutoNAT, then one that was not asked
   * recently.
   */
  private Optional<Server> server() {
    List<Connection> usable =
        host.connections().stream()
            .filter(open -> !open.remoteAddress().isRelayed())
            .filter(open -> open.remoteAddress().reach().compareTo(reachMin) >= 0)
            .toList();
    Set<PeerId> peers = usable.stream().map(Connection::remotePeer).collect(Collectors.toSet());
    asked.retainAll(peers);
    refused.removeIf(refusal -> !peers.contains(refusal.peer));
    List<PeerId> order = new ArrayList<>(asked);
    return clients.stream()
        .flatMap(client ->
            usable.stream()
                .filter(open -> open.protocols().contains(client.protocol()))
                .sorted(Comparator.comparingInt(open -> order.indexOf(open.remotePeer())))
                .map(open -> new Server(open, client)))
        .filter(server -> !refused.contains(server.refusal()))
        .findFirst();
  }

  private void answered(Server server, Map<Multiaddr, Boolean> results) {
    isAsking = false;
    if (results.isEmpty()) {
      refused.add(server.refusal());
    } else {
      refusedRounds = 0;
    }
    long now = host.loop().nanoTime();
    results.forEach((address, isReached) -> verdicts.count(address, isReached, now));
    conclude(addresses(), false);
    plan(NEXT_PAUSE);
  }

  /**
   * Announces the results.
   *
   * @param isComplete whether no peer can check the addresses that are still unknown
   */
  private void conclude(List<Multiaddr> addresses, boolean isComplete) {
    List<Multiaddr> reachable = addresses.stream().filter(verdicts::isReachable).toList();
    List<Multiaddr> unreachable = addresses.stream().filter(verdicts::isUnreachable).toList();
    boolean isJudged = isComplete || unreachable.size() == addresses.size();
    State before = result.state();
    State state = before;
    if (!reachable.isEmpty()) {
      state = State.REACHABLE;
    } else if (!unreachable.isEmpty() && isJudged) {
      state = State.UNREACHABLE;
    } else if (unreachable.isEmpty() && isComplete && before == State.REACHABLE) {
      state = State.UNKNOWN; // the addresses that worked are gone
    }
    observed.setTried(reachable, unreachable);
    result = new Result(state, reachable);
    if (state != before) {
      LOG.atInfo()
          .addKeyValue("State", state)
          .addKeyValue("Addresses", reachable)
          .log("Reachability from other networks");
      listener.accept(state);
    }
  }

  @Override
  public void close() {
    host.loop()
        .execute(() -> {
          isClosed = true;
          if (timer != null) {
            timer.cancel();
          }
        });
  }
}
