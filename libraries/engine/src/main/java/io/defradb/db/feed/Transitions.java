package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogEntry.Op;
import io.defradb.db.log.RelationshipChange;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Shows the entries with which a document enters or leaves a reader's view, because of its filter
 * or its rights, as changes of a copy that has only the documents in that view.
 *
 * @param test the filter of the entry's collection; {@code null} = none
 * @param images of the entry, which these methods replace
 */
record Transitions(DocumentFilter.@Nullable Test test, EntryImages images) {
  /** Returns whether an entry takes the right to read from a principal. */
  static boolean isRevocation(LogEntry entry, Principal principal) {
    RelationshipChange change =
        entry.kind() == LogEntry.Kind.ACCESS ? RelationshipChange.of(entry) : null;
    return change != null && change.revokes(principal.did());
  }

  /**
   * Returns a selected change as a delete without the later values if the document leaves the
   * filter, and as a create without the earlier values if it enters.
   */
  FoldedEntry ofChange(FoldedEntry entry) {
    if (test == null) {
      return entry;
    }
    SortedMap<String, Bytes> before = images.before();
    SortedMap<String, Bytes> after = images.after();
    if (before == null || after == null || test.matches(before) == test.matches(after)) {
      return entry;
    }
    boolean hasEntered = test.matches(after);
    images.replace(hasEntered ? null : before, hasEntered ? after : null);
    return as(entry, hasEntered ? Op.CREATE : Op.DELETE);
  }

  /** Returns a revocation as a delete without values. */
  FoldedEntry ofRevocation(FoldedEntry entry) {
    images.replace(null, null);
    return as(entry, Op.DELETE);
  }

  /**
   * Returns an ACCESS entry of a readable document with the document's values; {@code null} if it
   * changes nothing for the principal, or if a later entry shows the document.
   */
  @Nullable FoldedEntry ofAccess(
      FoldedEntry entry, Transaction transaction, Principal principal, String collectionId) {
    LogEntry access = entry.last();
    RelationshipChange change = RelationshipChange.of(access);
    DocId docId = Objects.requireNonNull(access.docId());
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (collection == null
        || principal.isTrusted()
        || (change != null && !change.concerns(principal.did()))
        || transaction
            .commits()
            .tip(collection, docId)
            .filter(tip -> tip.seq() < access.seq())
            .isEmpty()) {
      return null;
    }
    StoredDocument document =
        transaction.documents(principal).get(collection, docId, false).orElse(null);
    if (document == null) {
      return null;
    }
    SortedMap<String, Bytes> values = values(document, collection);
    if (test != null && !test.matches(values)) { // a field of the filter may be hidden now
      return collection.fieldPolicies().isEmpty() ? null : ofRevocation(entry);
    }
    images.replace(null, values);
    return entry;
  }

  private static SortedMap<String, Bytes> values(
      StoredDocument document, CollectionVersion collection) {
    SortedMap<String, Bytes> values = new TreeMap<>();
    for (int i = 0; i < collection.fields().size(); i++) {
      CollectionField field = collection.fields().get(i);
      if (field.isStored() && !document.cbor(i).equals(ValueCbor.NULL)) {
        values.put(field.name(), document.cbor(i));
      }
    }
    return values;
  }

  /** Omits the conflicts, whose values can be outside the view. */
  private static FoldedEntry as(FoldedEntry entry, Op op) {
    return new FoldedEntry(entry.first(), entry.last(), op, entry.fields(), List.of());
  }
}
