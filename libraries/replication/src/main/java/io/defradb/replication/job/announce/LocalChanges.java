package io.defradb.replication.job.announce;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The documents and collections that this node itself changed within a range of its commit log,
 * used to find the changes that a subscribing peer missed. Commits of other nodes are left out,
 * because those nodes announce them.
 *
 * @param names DocIDs and collection IDs
 * @param seq the last log entry of the part
 */
record LocalChanges(Set<String> names, long seq) {
  /** Maximum number of log entries to read at once. */
  private static final int ENTRIES_MAX = 10_000;

  /**
   * The newest commit of a document or collection.
   *
   * @param heads all current heads
   */
  record Newest(PushLog log, List<Cid> heads) {}

  /**
   * Reads the part of the log after {@code seq}.
   *
   * @param last the last entry to read
   * @param max maximum number of names
   */
  static LocalChanges read(Transaction transaction, long seq, long last, int max) {
    Set<String> names = new LinkedHashSet<>();
    long reached = seq;
    try (LogReader.Entries entries = transaction.log().after(seq)) {
      LogEntry entry = names.size() < max ? entries.next() : null;
      for (int i = 0; i < ENTRIES_MAX && entry != null && entry.seq() <= last; i++) {
        String name = name(transaction, entry);
        if (name != null) {
          names.add(name);
        }
        reached = entry.seq();
        entry = names.size() < max ? entries.next() : null;
      }
    }
    return new LocalChanges(names, reached);
  }

  private static @Nullable String name(Transaction transaction, LogEntry entry) {
    DocId docId = entry.docId();
    if (entry.cid() == null
        || entry.kind() == LogEntry.Kind.SCHEMA
        || entry.origin() instanceof Origin.Remote) {
      return null;
    }
    return docId != null
        ? docId.text()
        : transaction
            .catalog()
            .byVersionId(entry.schemaVersionId())
            .map(CollectionVersion::collectionId)
            .orElse(null);
  }

  /**
   * Returns the newest commit of a document or collection; empty if it was removed or is protected
   * by a policy, since subscribers are not known to have access.
   */
  static Optional<Newest> newest(Transaction transaction, String name, PeerId self) {
    CommitReader commits = transaction.commits();
    CollectionVersion own = transaction.catalog().activeById(name).orElse(null);
    DocId docId = own == null ? new DocId(name) : null;
    Optional<CommitReader.DocumentHeads> found = Optional.ofNullable(docId).flatMap(commits::heads);
    String id = found.map(CommitReader.DocumentHeads::collectionId).orElse(name);
    List<Cid> heads =
        own == null
            ? found.map(CommitReader.DocumentHeads::composite).orElse(List.of())
            : commits.collectionHeads(own);
    return transaction
        .catalog()
        .activeById(id)
        .filter(collection -> collection.policy() == null && !heads.isEmpty())
        .flatMap(collection -> PushLog.read(commits::raw, docId, heads.getFirst(), id, self))
        .map(log -> new Newest(log, heads));
  }
}
