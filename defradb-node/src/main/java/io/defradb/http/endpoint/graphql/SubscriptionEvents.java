package io.defradb.http.endpoint.graphql;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.feed.EntryVersion;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Cid;
import io.defradb.query.RequestRunner;
import io.defradb.query.filter.ValueOrder;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.TypeName;
import io.defradb.schema.CollectionVersion;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Decides which log entries a GraphQL subscription reports, and computes their data. A creation or
 * change gives the document as of its commit, a deletion its last values, and an erasure only its
 * DocID. For one thread at a time.
 */
final class SubscriptionEvents {
  private final RequestRunner runner;
  private final Select select;
  private final Principal principal;
  private final BiConsumer<Transaction, Runnable> queries;
  private final boolean hasDeletions;
  private final int emptyLength;

  /**
   * Creates the events of a selection.
   *
   * @param queries runs the queries that select events, and aborts them when the client disconnects
   */
  SubscriptionEvents(
      RequestRunner runner,
      Select select,
      Principal principal,
      BiConsumer<Transaction, Runnable> queries,
      EventFormat format) {
    this.runner = runner;
    this.select = select;
    this.principal = principal;
    this.queries = queries;
    // Programs for the Go node expect no deletions, whatever they select.
    this.hasDeletions =
        format != EventFormat.PLAIN
            && (select.isDeletedShown()
                || select.selections().stream().anyMatch(it -> isField(it, "_deleted")));
    var empty = new JsonWriter();
    beginEmpty(empty);
    this.emptyLength = empty.length();
  }

  String collection() {
    return select.collection();
  }

  /** Returns whether an entry of the log has an event. */
  boolean isReported(LogEntry entry, String collectionId, Transaction transaction) {
    if (entry.kind() == LogEntry.Kind.ERASURE) {
      return hasDeletions && isVisible(entry, collectionId, transaction);
    }
    return entry.kind() == LogEntry.Kind.DOCUMENT
        && entry.cid() != null
        && !entry.isDeleted()
        && (hasDeletions || entry.op() != LogEntry.Op.DELETE)
        && isVisible(entry, collectionId, transaction);
  }

  /**
   * Returns whether an entry is about a document of the collection that the caller may read. The
   * existence of a hidden document must not be revealed.
   */
  private boolean isVisible(LogEntry entry, String collectionId, Transaction transaction) {
    DocId docId = entry.docId();
    CollectionVersion version = EntryVersion.find(entry, transaction).orElse(null);
    return docId != null
        && version != null
        && version.collectionId().equals(collectionId)
        && (entry.kind() == LogEntry.Kind.ERASURE
            || (!isPartOfCreation(entry, version, transaction)
                && transaction.markers().erasedAt(collectionId, docId).isEmpty()))
        && transaction.access().isAllowed(principal, Permission.READ, version, docId);
  }

  /**
   * Returns whether a commit has only the key or the counters of a document that is being created.
   */
  private static boolean isPartOfCreation(
      LogEntry entry, CollectionVersion version, Transaction transaction) {
    int distance = version.isBranchable() ? 2 : 1;
    if (!version.identity().hasKey()
        || entry.height() > 2
        || entry.txnIndex() + distance >= entry.txnSize()) {
      return false;
    }
    boolean isPart =
        entry.height() == 1
            || entry.fields().stream()
                .flatMap(name -> version.field(name).stream())
                .allMatch(field -> field.crdt().isCounter());
    try (LogReader.Entries later = transaction.log().after(entry.seq() + distance - 1)) {
      LogEntry next = later.next();
      return isPart
          && next != null
          && next.op() == LogEntry.Op.UPDATE
          && Objects.equals(next.docId(), entry.docId());
    }
  }

  /**
   * Replaces the content of {@code json} by the {@code data} of a reported entry, in an object that
   * stays open. Returns false if no document matches.
   */
  boolean begin(LogEntry entry, Transaction transaction, JsonWriter json) {
    json.reset();
    json.beginObject().name("data");
    DocId docId = Objects.requireNonNull(entry.docId());
    if (entry.kind() == LogEntry.Kind.ERASURE) {
      writeErasure(docId, json);
    } else if (entry.op() == LogEntry.Op.DELETE) {
      queries.accept(
          transaction, () -> runner.runDeletion(select, docId, transaction, principal, json));
    } else {
      Cid cid = Objects.requireNonNull(entry.cid());
      queries.accept(
          transaction, () -> runner.runEvent(select, docId, cid, transaction, principal, json));
    }
    return json.length() > emptyLength;
  }

  /** Begins an event without a document, like {@link #begin}. */
  void beginEmpty(JsonWriter json) {
    json.reset();
    json.beginObject().name("data");
    json.beginObject().name(select.responseName()).beginArray().endArray().endObject();
  }

  /** Writes an erased document. It passes every filter, because its values are gone. */
  private void writeErasure(DocId docId, JsonWriter json) {
    json.beginObject().name(select.responseName()).beginArray();
    if (select.docIds() == null || select.docIds().contains(docId.text())) {
      json.beginObject();
      select.selections().stream()
          .sorted(Comparator.comparing(Selection::responseName, ValueOrder::compareUtf8))
          .forEach(field -> writeErased(field, docId, json.name(field.responseName())));
      json.endObject();
    }
    json.endArray().endObject();
  }

  private static void writeErased(Selection field, DocId docId, JsonWriter json) {
    if (field instanceof TypeName type) {
      json.string(type.typeName());
    } else if (isField(field, "_docID")) {
      json.string(docId.text());
    } else if (isField(field, "_deleted")) {
      json.bool(true);
    } else {
      json.nullValue();
    }
  }

  private static boolean isField(Selection selection, String name) {
    return selection instanceof Selection.Field field && field.name().equals(name);
  }
}
