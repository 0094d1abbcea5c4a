package io.defradb.replication.protocol.fieldkey;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.event.EventBus;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.PeerRights;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Follows the log, and searches for keys when a commit arrives without them or the rights of a
 * document change. Thread-safe and non-blocking.
 */
final class KeyWatch implements AutoCloseable {
  private final KeyContext context;
  private final KeySearch search;
  private final EventBus.Subscription subscription;
  private final Task task;
  private final AtomicLong newestSeq = new AtomicLong();
  private long readSeq;

  /** The work that a page of the log causes in one collection. */
  private record Work(Set<DocId> granted, List<FieldKeys.Missing> missing) {}

  KeyWatch(KeyContext context, KeySearch search, long sinceSeq) {
    this.context = context;
    this.search = search;
    this.readSeq = sinceSeq;
    this.task =
        context.scheduler().task("Requesting the keys of new commits", Backoff.LOCAL, this::step);
    this.subscription =
        context
            .events()
            .subscribe(event -> {
              newestSeq.accumulateAndGet(event.lastSeq(), Math::max);
              task.request();
            });
  }

  private CompletionStage<Outcome> step() {
    long target = newestSeq.get();
    Map<String, Work> page = context.database().read(transaction -> nextPage(transaction, target));
    return run(page).thenApply(done -> readSeq < target ? Outcome.AGAIN : Outcome.DONE);
  }

  private Map<String, Work> nextPage(Transaction transaction, long target) {
    Map<String, Work> page = new TreeMap<>();
    try (LogReader.Entries entries = transaction.log().after(readSeq)) {
      for (int i = 0; i < KeyMessages.ITEMS_MAX; i++) {
        LogEntry entry = entries.next();
        if (entry == null) {
          readSeq = Math.max(readSeq, target);
          break;
        }
        readSeq = entry.seq();
        PeerRights.withFieldPolicies(transaction, entry.schemaVersionId())
            .ifPresent(collection ->
                add(
                    transaction,
                    collection,
                    entry,
                    page.computeIfAbsent(
                        collection.collectionId(),
                        id -> new Work(new TreeSet<>(), new ArrayList<>()))));
      }
    }
    return page;
  }

  private static void add(
      Transaction transaction, CollectionVersion collection, LogEntry entry, Work work) {
    DocId docId = entry.docId();
    Cid cid = entry.cid();
    if (docId != null && entry.kind() == LogEntry.Kind.ACCESS) {
      work.granted.add(docId);
    } else if (docId != null && cid != null && entry.origin() instanceof Origin.Remote) {
      FieldKeys keys = FieldKeys.of(transaction, collection);
      for (DagLink link : transaction.commits().block(cid).map(Block::links).orElse(List.of())) {
        if (collection.isSecret(link.name())) {
          transaction
              .commits()
              .block(link.cid())
              .map(Block::encryption)
              .filter(key -> keys.find(key).isEmpty())
              .ifPresent(key -> work.missing.add(new FieldKeys.Missing(docId, link.name(), key)));
        }
      }
    }
  }

  private CompletableFuture<Void> run(Map<String, Work> page) {
    var client = new KeyClient(context);
    List<CompletableFuture<?>> running = new ArrayList<>();
    page.forEach((collectionId, work) -> {
      if (!work.missing.isEmpty()) {
        running.add(client.fetch(search.nextPeers(), collectionId, work.missing));
      }
      if (!work.granted.isEmpty()) {
        running.add(client.fetchDocuments(search.nextPeers(), collectionId, work.granted));
      }
      Members members = context.gate().views().rules().members(); // they receive the rights
      List<PeerId> others =
          context.peers().stream().filter(peer -> !members.sharesRights(peer)).toList();
      running.add(client.announce(others, collectionId, work.granted));
    });
    return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void close() {
    subscription.close();
  }
}
