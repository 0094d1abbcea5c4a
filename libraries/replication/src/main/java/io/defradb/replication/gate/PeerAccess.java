package io.defradb.replication.gate;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schedule.Workers;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the database through the view of one peer. It is all that a server gets. Thread-safe. */
public final class PeerAccess {
  private final Gate gate;
  private final PeerId peer;
  private final Executor workers;
  private final @Nullable Connection connection;

  PeerAccess(Gate gate, PeerId peer, @Nullable Connection connection) {
    this(gate, peer, connection, gate.workers());
  }

  private PeerAccess(Gate gate, PeerId peer, @Nullable Connection connection, Executor workers) {
    this.workers = workers;
    this.gate = gate;
    this.peer = peer;
    this.connection = connection;
  }

  /** Returns this access for reads that may be long, of which only a few run at a time. */
  public PeerAccess catchingUp() {
    return new PeerAccess(gate, peer, connection, Workers.Lane.CATCH_UPS.of(gate.workers()));
  }

  public PeerId peer() {
    return peer;
  }

  /** Returns the connection of a request that has its own stream. */
  public Connection connection() {
    return Objects.requireNonNull(connection);
  }

  /** Returns the identity that the peer proves. Fails if the peer cannot be asked now. */
  public CompletionStage<Principal> prove() {
    return gate.identities().apply(peer);
  }

  /**
   * Returns the identity like {@link #prove}. A member of the fleet needs no token, and so no
   * clock.
   */
  public CompletionStage<Principal> proveUnlessMember() {
    Members members = gate.views().rules().members();
    return members.sharesRights(peer)
        ? CompletableFuture.completedFuture(new Principal(members.memberDid(peer).orElse("")))
        : prove();
  }

  /** Returns the identity that the peer proves, or else the anonymous one. Never fails. */
  public CompletionStage<Principal> identity() {
    return prove().exceptionally(unavailable -> Principal.ANONYMOUS);
  }

  /**
   * Runs a task on a worker. If a decision has depended on the peer's identity, it requests the
   * identity and runs the task again, so the task must change nothing.
   */
  public <T> CompletionStage<T> read(Function<PeerView, T> task) {
    return readAs(
            null,
            view -> {
              T result = task.apply(view);
              return view.lacksIdentity() ? Optional.<T>empty() : Optional.of(result);
            })
        .thenCompose(result ->
            result.isPresent()
                ? CompletableFuture.completedFuture(result.get())
                : identity().thenCompose(identity -> readAs(identity, task)));
  }

  /** Runs a task once on a worker. For {@code identity} see {@link Views#of}. */
  public <T> CompletionStage<T> readAs(@Nullable Principal identity, Function<PeerView, T> task) {
    return CompletableFuture.completedFuture(gate.database())
        .thenApplyAsync(
            database -> database.read(transaction -> task.apply(view(transaction, identity))),
            workers);
  }

  /**
   * Returns the peer's view on a transaction of the caller. Throws PEER_CLOSED if the peer is gone,
   * which ends the work for it.
   */
  public PeerView view(Transaction transaction, @Nullable Principal identity) {
    if (connection != null && !connection.isOpen()) {
      throw new DefraException(ErrorCode.PEER_CLOSED, "the peer has disconnected");
    }
    return gate.views().of(transaction, peer, identity);
  }
}
