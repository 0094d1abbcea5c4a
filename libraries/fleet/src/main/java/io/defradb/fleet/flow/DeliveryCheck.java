package io.defradb.fleet.flow;

import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.CheckResult;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.TaskScope;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a hub complete after a failover or its restart. It names the commits that another hub or
 * run has acknowledged, and has those pushed again that the hub lacks. Afterwards {@link
 * Confirmations} limit the next check. Used in its scope only.
 */
final class DeliveryCheck {
  private static final Duration PUSH_PAUSE = Duration.ofSeconds(1);
  private static final int ENTRIES_MAX = 10_000;
  private static final int UNCONFIRMED_MAX = 50_000;

  /** Stands for the name of a document that no current flow sends. */
  private static final String NOT_PUSHED = "";

  private final LinkServices services;
  private final Database database;
  private final Scopes scopes;
  private final TaskScope scope;
  private final PullClient client;
  private final PeerId hub;
  private final Runnable onComplete;
  private final Confirmations confirmations;
  private boolean isComplete;

  DeliveryCheck(
      LinkServices services,
      Supplier<FlowPlan> plan,
      TaskScope scope,
      Connection connection,
      Runnable onComplete) {
    this.services = services;
    this.database = services.database();
    this.scopes = new Scopes(services.filters()::compile);
    this.scope = scope;
    this.client = new PullClient(connection);
    this.hub = connection.remotePeer();
    this.onComplete = onComplete;
    this.confirmations = new Confirmations(services, plan, scope, connection);
  }

  /**
   * Begins or resumes the check. Call it before the replicator is configured. The check covers the
   * whole log, because flows that have ended may have sent commits beyond the replicator's
   * position.
   */
  void start() {
    long end = services.database().read(transaction -> transaction.log().newestSeq());
    UndoneErasures undone = database.read(UndoneErasures::read);
    scope.after(
        client.check(new PullRequest.Check(load().position(), undone.heads())),
        result -> {
          HubRecord last = load();
          if (!result.hasPosition() || !result.instance().equals(last.instance())) {
            long confirmed = result.hasPosition() ? last.confirmed() : 0;
            new HubRecord(result.instance(), result.position(), confirmed, confirmed, end)
                .store(database, hub);
            if (!result.mayHaveErased() && !undone.candidates().isEmpty()) {
              undone.resolve(database);
            }
          }
          checkNext();
        });
  }

  /** Returns whether everything that the hub lacks is in the replicator's backlog. */
  boolean isComplete() {
    return isComplete;
  }

  private HubRecord load() {
    return HubRecord.load(database, hub);
  }

  private void checkNext() {
    HubRecord record = load();
    if (record.checked() >= record.checkEnd()) {
      isComplete = true;
      changed();
      onComplete.run();
      return;
    }
    List<Cid> commits = new ArrayList<>();
    List<String> names = new ArrayList<>();
    Set<String> lacking = new TreeSet<>();
    long end = Math.min(record.checkEnd(), record.checked() + ENTRIES_MAX);
    try (Transaction transaction = services.database().begin(true);
        LogReader.Entries entries = transaction.log().after(record.checked())) {
      var progress = new PushProgress(transaction, hub);
      if (progress.countUnconfirmed() > UNCONFIRMED_MAX) {
        scope.schedule(PUSH_PAUSE, this::checkNext);
        return;
      }
      Map<String, String> filters = progress.filters();
      Predicate<LogEntry> isOfEarlierFlow = services.accounting().deliveredEarlier(transaction);
      for (LogEntry entry = entries.next();
          entry != null && entry.seq() <= end;
          entry = entries.next()) {
        String name = pushedName(entry, transaction, progress, filters);
        if (name != null && entry.cid() == null) {
          lacking.add(name); // a change of rights has no commit to name
        } else if (entry.cid() != null && (name != null || isOfEarlierFlow.test(entry))) {
          commits.add(entry.cid());
          names.add(name == null ? NOT_PUSHED : name);
          end = commits.size() < PullRequest.COMMITS_MAX ? end : entry.seq();
        }
      }
    }
    long checked = end;
    scope.after(
        client.check(new PullRequest.Check(Bytes.EMPTY, commits)).thenCompose(this::awaitErasures),
        result -> {
          List<Cid> missing = new ArrayList<>();
          for (int i = 0; i < names.size(); i++) {
            if (!result.present().get(i)) {
              lacking.add(names.get(i));
              missing.add(commits.get(i));
            }
          }
          lacking.remove(NOT_PUSHED);
          if (!lacking.isEmpty()) {
            services.replicators().pushAgain(hub, lacking);
          }
          if (!missing.isEmpty()) { // they are withheld if no flow sends them again
            services.accounting().revoke(missing);
          }
          load().withChecked(checked).store(database, hub);
          checkNext();
        });
  }

  /**
   * The hub also lacks the commits of documents that it has erased. If they were queued again
   * before the order arrived, the erasure would report them as lost.
   */
  private CompletionStage<CheckResult> awaitErasures(CheckResult result) {
    return result.mayHaveErased()
        ? services.awaitErasureOrders(hub).thenApply(read -> result)
        : CompletableFuture.completedFuture(result);
  }

  /**
   * Returns the DocID or collection ID of an entry that the replicator has passed and that no newer
   * commit covers; {@code null} for any other entry.
   */
  private @Nullable String pushedName(
      LogEntry entry, Transaction transaction, PushProgress progress, Map<String, String> filters) {
    String id = LoggedCollection.id(transaction, entry);
    String filter = filters.get(id);
    CollectionVersion collection = transaction.catalog().activeById(id).orElse(null);
    if (collection == null || filter == null || entry.seq() > progress.position(id)) {
      return null;
    }
    DocId docId = entry.docId();
    Cid cid = entry.cid();
    if (docId == null) {
      boolean isHead =
          cid != null && transaction.commits().collectionHeads(collection).contains(cid);
      return isHead && filter.equals(Sharing.UNFILTERED) ? id : null;
    }
    if (!progress.hasReached(id, docId)) {
      return null;
    }
    List<Cid> heads =
        transaction.commits().tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
    return cid == null
            || scopes
                .matching(transaction, collection, filter)
                .sharedHeads(docId, heads)
                .contains(cid)
        ? docId.text()
        : null;
  }

  /** Notes that the local log has grown. */
  void changed() {
    if (isComplete) {
      confirmations.changed();
    }
  }
}
