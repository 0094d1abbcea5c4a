package io.defradb.db.order;

import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Decides under which tags each {@link LogOrder} lists a log entry. Not thread-safe. */
final class EntryTags {
  private final Transaction transaction;
  private final LogReader log;

  EntryTags(Transaction transaction, LogReader log) {
    this.transaction = transaction;
    this.log = log;
  }

  /**
   * Returns whether an entry creates its document, or completes the creation in the entry before
   * it.
   */
  static boolean isCreation(@Nullable LogEntry previous, LogEntry entry) {
    return entry.op() == LogEntry.Op.CREATE
        || (previous != null
            && previous.op() == LogEntry.Op.CREATE
            && previous.signer() == null
            && previous.txnId() == entry.txnId()
            && entry.kind() == LogEntry.Kind.DOCUMENT
            && entry.op() == LogEntry.Op.UPDATE
            && Objects.equals(previous.docId(), entry.docId())
            && Collections.disjoint(previous.fields(), entry.fields()));
  }

  void forEach(LogOrder order, LogEntry entry, boolean isCreation, IntConsumer tags) {
    CollectionVersion written =
        transaction.catalog().byVersionId(entry.schemaVersionId()).orElse(null);
    CollectionVersion collection = order.collection();
    DocId docId = entry.docId();
    if (collection == null) {
      tags.accept(written == null ? Tags.UNKNOWN : Tags.of(written.collectionId()));
      if (written != null && entry.kind() == LogEntry.Kind.ACCESS) {
        tags.accept(Tags.ofRights(written.collectionId()));
      }
      if (docId != null) {
        tags.accept(Tags.of(docId.text()));
      }
      ofSender(entry, written, tags);
    } else if (mayBelongTo(collection, written, docId)) {
      if (!order.listsDocuments()) {
        ofValues(collection, order.field(), entry, tags);
      } else if (docId != null && entry.kind() != LogEntry.Kind.ERASURE) {
        ofSender(entry, collection, tags);
        if (!isCreation) {
          tags.accept(Tags.AMENDED);
          entry.fields().forEach(name -> tags.accept(Tags.of(name)));
        }
      }
    }
  }

  /**
   * Asks the document if this node lacks the version of its commit, because an erasure reaches only
   * the orders of the document's collection.
   */
  private boolean mayBelongTo(
      CollectionVersion collection, @Nullable CollectionVersion written, @Nullable DocId docId) {
    return Optional.ofNullable(written)
        .map(CollectionVersion::collectionId)
        .or(() -> Optional.ofNullable(docId).flatMap(transaction.commits()::collectionOf))
        .map(collection.collectionId()::equals)
        .orElse(true);
  }

  private void ofSender(LogEntry entry, @Nullable CollectionVersion collection, IntConsumer tags) {
    if (entry.origin() instanceof Origin.Remote remote) {
      tags.accept(Tags.of(remote.peerId()));
      Optional.ofNullable(entry.signer()).ifPresent(did -> tags.accept(Tags.of(did)));
    }
    DocId docId = entry.docId();
    if (collection != null
        && collection.policy() != null
        && docId != null
        && (entry.op() == LogEntry.Op.CREATE || entry.kind() == LogEntry.Kind.ACCESS)
        && !transaction.access().isExternal()
        && transaction.rights().governs(collection)) {
      RightsStore.Ownership ownership = transaction.rights().ownership(collection, docId);
      if (ownership != null && !ownership.creator().isEmpty()) {
        tags.accept(Tags.of(ownership.creator()));
      }
    }
  }

  /**
   * Names the values before and after the entry. A write that has lost a conflict is in neither. A
   * deletion or a change of rights also concerns the partitions that the document has left, where
   * copies remain.
   */
  private void ofValues(CollectionVersion collection, int field, LogEntry entry, IntConsumer tags) {
    DocId docId = entry.docId();
    if (docId == null) {
      tags.accept(Tags.UNKNOWN);
      return;
    }
    String name = collection.fields().get(field).name();
    FieldKind kind = collection.valueKind(collection.fields().get(field));
    boolean isWritten = entry.fields().contains(name);
    boolean isChange = entry.kind() == LogEntry.Kind.DOCUMENT;
    if (isChange && entry.op() == LogEntry.Op.CREATE && !isWritten) {
      return;
    }
    LogImage image = isChange ? log.image(entry.seq()).orElse(null) : null;
    Bytes before = value(image == null ? null : image.changed(), name);
    Bytes after = value(image == null ? null : image.after(), name);
    boolean concernsCopies =
        isChange ? entry.op() == LogEntry.Op.DELETE : entry.kind() == LogEntry.Kind.ACCESS;
    if ((isChange && image == null)
        || (concernsCopies && isRewritten(docId, name))
        || (isWritten
            && (entry.isDeleted()
                || entry.conflicts().stream().anyMatch(it -> it.field().equals(name))))) {
      tags.accept(Tags.UNKNOWN);
    } else if (before == null && after == null) {
      tags.accept(
          transaction
              .documents(Principal.NODE)
              .get(collection, docId, true)
              .map(it -> Tags.of(it.value(field)))
              .orElse(Tags.UNKNOWN));
    }
    for (Bytes value : Arrays.asList(before, after)) {
      if (value != null && !value.equals(ValueCbor.NULL)) {
        tags.accept(Tags.of(ValueCbor.decode(kind, value)));
      }
    }
    if (isWritten
        && before == null
        && entry.op() != LogEntry.Op.CREATE
        && entry.origin() instanceof Origin.Remote remote) {
      tags.accept(Tags.of(remote.peerId()));
    }
  }

  /** Returns whether a field of a document can have had another value. */
  private boolean isRewritten(DocId docId, String field) {
    CommitReader commits = transaction.commits();
    List<Cid> heads =
        commits.heads(docId).stream()
            .flatMap(it -> it.fields().stream())
            .filter(it -> it.fieldName().equals(field))
            .flatMap(it -> it.heads().stream())
            .toList();
    return heads.size() > 1
        || heads.stream()
            .anyMatch(head -> commits.block(head).filter(it -> it.heads().isEmpty()).isEmpty());
  }

  private static @Nullable Bytes value(@Nullable Map<String, Bytes> values, String name) {
    return values == null ? null : values.get(name);
  }
}
