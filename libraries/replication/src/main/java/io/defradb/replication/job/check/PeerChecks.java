package io.defradb.replication.job.check;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.check.CheckReader;
import io.defradb.replication.protocol.headexchange.ExchangeRequest;
import io.defradb.replication.protocol.headexchange.ExchangeServer;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Checks collections against peers on request. In a fleet, a device always runs its checks itself,
 * so that they give the same result at the hub. Thread-safe and non-blocking.
 */
public final class PeerChecks {
  private final CheckContext context;

  public PeerChecks(CheckContext context) {
    this.context = context;
  }

  /** Returns the server of the head exchange, which responds to the checks of peers. */
  public ExchangeServer server() {
    var reader =
        new CheckReader(
            context.sets(),
            context.gate().views(),
            context.clock(),
            (view, collection) ->
                Expectation.ofFlow(context.rules(), view.peer(), collection)
                    .pushes(view.transaction(), view.peer(), collection));
    return new ExchangeServer(context.client().protocol(), reader, this::serve);
  }

  /**
   * Returns whether a device may have received documents that its hub lacks, although it has no
   * flow of their collection any more. The device is this node, or this node is its hub.
   */
  public boolean mayReturn(Transaction transaction, PeerId device, CollectionVersion collection) {
    return device.equals(context.host().id())
        ? hasUnreturned(transaction, collection)
        : context.rules().admission().onlyReturns(device, collection);
  }

  /**
   * Returns whether the last check has found received documents that the hub does not take back.
   */
  static boolean hasUnreturned(Transaction transaction, CollectionVersion collection) {
    return ReportedDocuments.areStored(Notice.RETURN_REJECTED, transaction, collection);
  }

  /**
   * Has a member of the fleet check a collection against one of its hubs. Never fails: the report
   * says what has prevented the check.
   *
   * @param member this node, or another member if this node is a hub
   */
  public CompletionStage<CheckReport> check(
      PeerId member, PeerId hub, CollectionVersion collection, CheckOptions options) {
    var request = new ExchangeRequest.Delegate(collection.collectionId(), member, hub, options);
    PeerId self = context.host().id();
    PeerId via = member.equals(self) || context.host().isConnected(member) ? member : hub;
    return (via.equals(self) ? run(request) : delegate(via, request, collection.name()))
        .exceptionally(failure -> failed(collection.name(), failure));
  }

  /**
   * Compares a collection with a peer: within their flow if they have one, and otherwise all that
   * they show to each other. It fails like a {@link CheckClient}.
   */
  CompletionStage<CheckReport> compare(
      PeerId peer, CollectionVersion collection, CheckOptions options) {
    PeerId self = context.host().id();
    Members members = context.rules().members();
    if (members.isHub(self) && !members.isHub(peer) && members.sharesRights(peer)) {
      return context
          .client()
          .delegate(
              peer, new ExchangeRequest.Delegate(collection.collectionId(), peer, self, options))
          .thenApply(CheckReport::reversed);
    }
    Expectation expected = Expectation.ofFlow(context.rules(), peer, collection);
    return new CollectionCheck(context, peer, collection, expected, options).run();
  }

  /** Runs or forwards a hub's request. A hub of another group gets the counts, and no DocIDs. */
  private CompletionStage<CheckReport> serve(PeerId caller, ExchangeRequest.Delegate request) {
    Members members = context.rules().members();
    if (!members.isHub(caller)) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.FORBIDDEN, "only a hub may request a check"));
    }
    CheckOptions options = request.options();
    return run(
        new ExchangeRequest.Delegate(
            request.collectionId(),
            request.member(),
            request.hub(),
            members.isAuthority(caller) ? options : new CheckOptions(options.mode(), 0)));
  }

  /** Runs a request whose member is this node, or forwards it if this node is its hub. */
  private CompletionStage<CheckReport> run(ExchangeRequest.Delegate request) {
    PeerId self = context.host().id();
    return context
        .sets()
        .query(transaction ->
            transaction
                .catalog()
                .activeById(request.collectionId())
                .orElseThrow(() ->
                    new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found")))
        .thenCompose(collection -> {
          if (request.member().equals(self)) {
            return runOwn(request.hub(), collection, request.options());
          }
          if (!request.hub().equals(self)) {
            throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the check names other nodes");
          }
          return delegate(request.member(), request, collection.name());
        });
  }

  private CompletionStage<CheckReport> runOwn(
      PeerId hub, CollectionVersion collection, CheckOptions options) {
    Expectation expected = Expectation.ofFlow(context.rules(), hub, collection);
    if (!expected.isFlow()) {
      return CompletableFuture.completedFuture(
          CheckReport.unverified(
              collection.name(), Cause.FAILED, "the member knows no such flow with this hub"));
    }
    if (!context.host().isConnected(hub)) {
      return CompletableFuture.completedFuture(silent(collection.name(), hub));
    }
    return new CollectionCheck(context, hub, collection, expected, options)
        .run()
        .exceptionally(failure -> failed(collection.name(), failure));
  }

  private CompletionStage<CheckReport> delegate(
      PeerId via, ExchangeRequest.Delegate request, String collection) {
    return context.host().isConnected(via)
        ? context
            .client()
            .delegate(via, request)
            .exceptionally(failure -> failed(collection, failure))
        : CompletableFuture.completedFuture(silent(collection, via));
  }

  private CheckReport silent(String collection, PeerId peer) {
    return CheckReport.unverified(collection, Cause.SILENT, name(peer) + " is not connected");
  }

  private static CheckReport failed(String collection, Throwable failure) {
    return CheckReport.unverified(collection, Cause.FAILED, KeeperClient.describe(failure));
  }

  private String name(PeerId peer) {
    return context.rules().members().members().stream()
        .filter(member -> member.peer().equals(peer))
        .map(Members.FleetNode::name)
        .findAny()
        .orElseGet(peer::toString);
  }
}
