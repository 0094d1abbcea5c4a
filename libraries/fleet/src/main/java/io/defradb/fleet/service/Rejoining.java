package io.defradb.fleet.service;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.identity.Identity;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Redeems the tokens of a device that is a member already. Such a token changes its role and
 * labels, or leads it to a hub that it does not know. Each token is redeemed once, because programs
 * pass the same token at every start. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the verdict has the failure
final class Rejoining implements AutoCloseable {
  private static final Logger LOG = Loggers.get("fleet");
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(5));

  private final Membership membership;
  private final FleetStore store;
  private final HelloProtocol hello;
  private final @Nullable Identity identity;
  private final Task dials;
  private volatile @Nullable Attempt attempt;
  private volatile String problem = "";

  /**
   * The attempt to redeem one token.
   *
   * @param firstResult completes after the first dial, and fails unless the token is redeemed
   */
  private record Attempt(
      JoinToken token, CompletableFuture<Void> verdict, CompletableFuture<Void> firstResult) {}

  Rejoining(
      Membership membership,
      FleetStore store,
      HelloProtocol hello,
      @Nullable Identity identity,
      Scheduler scheduler) {
    this.membership = membership;
    this.store = store;
    this.hello = hello;
    this.identity = identity;
    this.dials = scheduler.task("Redeeming a token", BACKOFF, this::dial);
  }

  /**
   * Prepares to redeem a token at {@link #start}. Reads the store.
   *
   * @return fails if the hub rejects the token, or if the first dial fails. Dials are repeated
   */
  CompletionStage<Void> redeem(JoinToken token) {
    Bytes id = JoinToken.idOf(token.secret());
    if (store.list(FleetStore.Table.TOKEN).stream().anyMatch(it -> it.bytes("id").equals(id))) {
      return CompletableFuture.completedFuture(null);
    }
    var next = new Attempt(token, hello.offer(token, identity), new CompletableFuture<>());
    attempt = next;
    return next.firstResult;
  }

  /** Stores that a token was redeemed, with the addresses of its hub. */
  void remember(JoinToken token) {
    Bytes id = JoinToken.idOf(token.secret());
    Fields entry =
        new Fields()
            .put("id", id)
            .put("hub", token.hub().id())
            .put("addresses", token.hub().addresses().stream().map(Multiaddr::toBytes).toList());
    store.write(List.of(new FleetStore.Change(FleetStore.Table.TOKEN, id, entry)));
  }

  /**
   * Dials the hub of a new token. If the description has no address of a hub, the addresses in
   * earlier tokens are used, because the hub may have moved since it joined. Reads the store.
   */
  void start() {
    FleetState state = membership.records().state().orElse(null);
    for (Fields entry : store.list(FleetStore.Table.TOKEN)) {
      PeerId hub = entry.peer("hub");
      if (state != null
          && state
              .charter()
              .hub(hub)
              .flatMap(it -> state.describedHub(it.name()))
              .filter(it -> it.addresses().isEmpty())
              .isPresent()) {
        membership.host().peers().keep(new PeerAddresses(hub, Charter.addressesOf(entry)));
      }
    }
    if (attempt != null) {
      dials.requestUrgently(Duration.ZERO);
    }
  }

  /** Returns a sentence if the last token has not been redeemed. */
  Optional<String> problem() {
    return Optional.of(problem).filter(text -> !text.isEmpty());
  }

  private CompletionStage<Outcome> dial() {
    Attempt current = Objects.requireNonNull(attempt);
    PeerAddresses hub = current.token.hub();
    if (membership.records().require().isRevoked(hub.id())) {
      current.verdict.completeExceptionally(
          new DefraException(ErrorCode.FORBIDDEN, "the hub of the token has been revoked"));
    }
    if (current.verdict.isDone()) {
      return finish(current, null).now();
    }
    membership.host().disconnect(hub.id()); // a token is shown at the start of a connection
    return membership
        .host()
        .connect(hub)
        .handleAsync((connection, failure) -> finish(current, failure), membership.workers());
  }

  private Outcome finish(Attempt current, @Nullable Throwable dialFailure) {
    boolean isDecided = current.verdict.isDone();
    if (!isDecided && dialFailure == null) {
      return Outcome.RETRY; // an earlier connection was still open
    }
    Throwable failure =
        isDecided
            ? current.verdict.handle((done, rejection) -> rejection).join()
            : new DefraException(
                ErrorCode.UNAVAILABLE, "the hub of the token cannot be reached yet");
    if (failure == null) {
      remember(current.token);
      problem = "";
      LOG.atInfo().addKeyValue("Hub", current.token.hub().id()).log("Redeemed a new token");
      current.firstResult.complete(null);
    } else {
      String text =
          "The member keeps its certificate, because its new token was not redeemed: "
              + failure.getMessage();
      if (!text.equals(problem)) {
        LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("Redeeming a new token failed");
      }
      problem = text;
      current.firstResult.completeExceptionally(failure);
    }
    return isDecided ? Outcome.DONE : Outcome.RETRY;
  }

  @Override
  public void close() {
    dials.close();
  }
}
