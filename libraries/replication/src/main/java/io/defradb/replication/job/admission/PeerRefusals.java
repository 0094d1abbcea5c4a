package io.defradb.replication.job.admission;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.gate.Refusals;
import io.defradb.replication.protocol.schema.SchemaPuller;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Asks connected peers whether they admit this node to the collections that it needs, by a request
 * for their types. It remembers each rejection with its remedy, and asks until the peer admits this
 * node. Thread-safe and non-blocking.
 */
public final class PeerRefusals implements ConnectionListener {
  private static final Logger LOG = Loggers.get("net");
  private static final Backoff REPEATS =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(3));

  private final Host host;
  private final SchemaPuller types;
  private final Function<PeerId, List<String>> needed;
  private final Consumer<PeerId> onChange;
  private final PeerTasks tasks;
  private final Map<PeerId, String> refusals = new ConcurrentHashMap<>();

  /**
   * Creates the job, which must listen to the host.
   *
   * @param needed returns the names of the collections to exchange with a peer; runs on a worker
   * @param onChange is called when a peer's rejection has begun or ended; must not block
   */
  public PeerRefusals(
      SchemaPuller types,
      Scheduler scheduler,
      Function<PeerId, List<String>> needed,
      Consumer<PeerId> onChange) {
    this.host = types.host();
    this.types = types;
    this.needed = needed;
    this.onChange = onChange;
    this.tasks =
        new PeerTasks(scheduler, "Asking for admission", REPEATS, host::isConnected, this::run);
  }

  /** Asks a peer again, because this node may need other collections. */
  public void check(PeerId peer) {
    tasks.request(peer);
  }

  /** Returns the message with which a connected peer rejects this node. */
  public Optional<String> of(PeerId peer) {
    return Optional.ofNullable(refusals.get(peer));
  }

  /** Fails with FORBIDDEN if a connected peer rejects this node for some collections. */
  public CompletionStage<Void> require(PeerId peer, List<String> names) {
    return ask(peer, names)
        .exceptionally(unknown -> Optional.empty())
        .thenAccept(refusal -> {
          if (refusal.isPresent()) {
            throw new DefraException(ErrorCode.FORBIDDEN, refusal.get());
          }
        });
  }

  private CompletionStage<Optional<String>> ask(PeerId peer, List<String> names) {
    return types
        .request(peer, names)
        .handle((offer, thrown) -> {
          Throwable failure = Causes.ofNullable(thrown);
          if (failure != null && !isResponse(failure)) {
            throw new CompletionException(failure);
          }
          return Optional.ofNullable(failure).map(Throwable::getMessage).flatMap(Refusals::find);
        });
  }

  private static boolean isResponse(Throwable failure) {
    return Stream.of(
            ErrorCode.FORBIDDEN,
            ErrorCode.COLLECTION_NOT_FOUND,
            ErrorCode.UNSUPPORTED,
            ErrorCode.TOO_LARGE,
            ErrorCode.INVALID_ARGUMENT)
        .anyMatch(code -> Causes.hasCode(failure, code));
  }

  private CompletionStage<Outcome> run(PeerId peer) {
    List<String> names = needed.apply(peer);
    CompletionStage<Optional<String>> asked =
        names.isEmpty() ? CompletableFuture.completedFuture(Optional.empty()) : ask(peer, names);
    return asked.thenApply(refusal -> {
      String message = refusal.filter(_ -> host.isConnected(peer)).orElse(null);
      String before = message == null ? refusals.remove(peer) : refusals.put(peer, message);
      if (!Objects.equals(before, message)) {
        refusal.ifPresent(text ->
            LOG.atWarn()
                .addKeyValue("Peer", peer)
                .addKeyValue("Error", text)
                .log("A peer has not admitted this node"));
        onChange.accept(peer);
      }
      return message == null ? Outcome.DONE : Outcome.RETRY;
    });
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (protocols.contains(SchemaPuller.PROTOCOL)) {
      check(connection.remotePeer());
    }
  }

  @Override
  public void disconnected(Connection connection) {
    if (!host.isConnected(connection.remotePeer())) {
      refusals.remove(connection.remotePeer());
    }
  }
}
