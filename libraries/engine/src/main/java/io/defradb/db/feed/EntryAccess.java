package io.defradb.db.feed;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which entries of the change feed a principal may read, and which of their fields. */
record EntryAccess(Transaction transaction, Principal principal) {

  /**
   * Checks the right to the entry's document. Only the owner reads what a document contained before
   * its collection was dropped, whoever may read a later document with the same DocID.
   */
  boolean mayRead(LogEntry entry, CollectionVersion version) {
    if (!principal.rights().mayRead(version.name())) {
      return false;
    }
    DocId docId = entry.docId();
    if (docId == null) {
      return true;
    }
    if (entry.kind() == LogEntry.Kind.ERASURE
        && version.policy() != null
        && !isBeforeDrop(entry, version)
        && !transaction.catalog().isRemoved(version.collectionId())
        && new FormerReaders(transaction, version).has(principal, docId)) {
      return true; // the principal's copy may still have earlier values
    }
    if (version.policy() != null && !principal.isTrusted() && isBeforeDrop(entry, version)) {
      String owner = transaction.access().owner(version, docId);
      if (owner != null) {
        return owner.equals(principal.did());
      }
    }
    return transaction.access().isAllowed(principal, Permission.READ, version, docId);
  }

  Set<String> hiddenFields(LogEntry entry, @Nullable VersionFields fields) {
    DocId docId = entry.docId();
    if (docId == null || fields == null) {
      return Set.of();
    }
    // The cached version lacks the policies of fields that were added since.
    CollectionVersion current =
        transaction.catalog().byVersionId(fields.version().versionId()).orElseThrow();
    if (current.fieldPolicies().isEmpty()) {
      return Set.of();
    }
    if (!principal.isTrusted() && isBeforeDrop(entry, current)) {
      // A later document with the same DocID can have another owner.
      return current.fieldPolicies().keySet().stream()
          .filter(current::isSecret)
          .collect(Collectors.toSet());
    }
    return transaction.fields(principal).hidden(current, docId);
  }

  private boolean isBeforeDrop(LogEntry entry, CollectionVersion version) {
    return entry.seq()
        <= transaction.catalog().removedUpTo().getOrDefault(version.collectionId(), 0L);
  }
}
