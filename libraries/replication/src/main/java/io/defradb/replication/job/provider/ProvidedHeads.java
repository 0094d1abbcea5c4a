package io.defradb.replication.job.provider;

import io.defradb.cache.LruMap;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerRules;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Announces this node in the DHT as a provider of the newest commits of recently changed documents,
 * and renews these provider records before they expire. Documents of protected collections are left
 * out. For one thread at a time.
 */
public final class ProvidedHeads {
  private static final int DOCUMENTS_MAX = 256;

  /** Maximum number of heads announced by one call. */
  private static final int ANNOUNCED_MAX = 8;

  /** Maximum number of log entries that are searched for changed documents. */
  private static final long ENTRIES_MAX = 10_000;

  /** Shorter than necessary, because peers keep the announcements in memory. */
  private static final Duration REPEAT = Duration.ofHours(6);

  private final Database database;
  private final Supplier<PeerRules> rules;
  private final BlockProviders providers;
  private final LongSupplier nanoTime;

  /** The documents changed last, the newest at the end. */
  private final Map<DocId, ProvidedHead> documents = new LruMap<>(DOCUMENTS_MAX);

  /** Announced heads that no peer has stored. Changed by event loops, too. */
  private final Set<Cid> notStored = ConcurrentHashMap.newKeySet();

  /** The last log entry that was searched. */
  private long position;

  /**
   * The newest commit of a document.
   *
   * @param since time of the announcement; {@code null} = not yet announced
   */
  private record ProvidedHead(Cid cid, @Nullable Long since) {}

  /** Creates the service, which begins with the documents that changed before. */
  public ProvidedHeads(
      Database database,
      Supplier<PeerRules> rules,
      BlockProviders providers,
      LongSupplier nanoTime) {
    this.database = database;
    this.rules = rules;
    this.providers = providers;
    this.nanoTime = nanoTime;
  }

  /** Announces some heads that are due, the newest first. Call it periodically. Reads the store. */
  public void announce() {
    if (!rules.get().allowsBroadcast()) {
      return; // every peer can read provider records
    }
    readLog();
    repeatNotStored();
    long now = nanoTime.getAsLong();
    List<Map.Entry<DocId, ProvidedHead>> due = new ArrayList<>();
    for (Map.Entry<DocId, ProvidedHead> document : documents.entrySet()) {
      Long since = document.getValue().since;
      if (since == null || now - since >= REPEAT.toNanos()) {
        due.add(document);
      }
    }
    Collections.reverse(due);
    for (Map.Entry<DocId, ProvidedHead> next :
        due.subList(0, Math.min(due.size(), ANNOUNCED_MAX))) {
      Cid head = next.getValue().cid;
      next.setValue(new ProvidedHead(head, now));
      var _ =
          providers
              .provide(head)
              .whenComplete((peers, failure) -> {
                if (failure != null || peers == 0) {
                  notStored.add(head);
                }
              });
    }
  }

  /** Marks the heads that no peer has stored as not yet announced. */
  private void repeatNotStored() {
    Set<Cid> repeated = Set.copyOf(notStored);
    notStored.removeAll(repeated);
    documents.replaceAll(
        (docId, head) -> repeated.contains(head.cid) ? new ProvidedHead(head.cid, null) : head);
  }

  private void readLog() {
    try (Transaction transaction = database.begin(true)) {
      LogReader log = transaction.log();
      long newest = log.newestSeq();
      try (LogReader.Entries entries = log.after(Math.max(position, newest - ENTRIES_MAX))) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          note(transaction, entry);
        }
      }
      position = newest;
      CommitReader commits = transaction.commits();
      documents
          .keySet()
          .removeIf(docId -> commits.collectionOf(docId).isEmpty() || commits.isCut(docId));
    }
  }

  private void note(Transaction transaction, LogEntry entry) {
    DocId docId = entry.docId();
    Cid cid = entry.cid();
    if (docId != null && cid != null) {
      CollectionVersion collection =
          transaction.catalog().byVersionId(entry.schemaVersionId()).orElse(null);
      if (rules.get().audience(transaction, collection, docId) == PeerRules.Audience.EVERYBODY) {
        documents.put(docId, new ProvidedHead(cid, null));
      }
    }
  }
}
