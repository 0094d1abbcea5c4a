package io.defradb.replication.gate.problem;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Decides whether the cure of a document has happened. */
public record CureCheck(Cure.Kind kind, String subject) {
  public static CureCheck of(Cure cure) {
    return new CureCheck(cure.kind(), cure.subject());
  }

  /** Returns whether the warning about a document has ended. */
  public boolean hasHappened(Transaction transaction, String collectionName, DocId docId) {
    CollectionVersion collection = transaction.catalog().activeByName(collectionName).orElse(null);
    return switch (kind) {
      case NONE -> false;
      case APPLIED -> transaction.merger().isApplied(Cid.fromText(subject));
      case WON -> collection != null && hasWon(transaction.commits(), collection, docId);
      case REWRITTEN ->
          transaction.commits().heads(docId).stream()
              .flatMap(heads -> heads.fields().stream())
              .anyMatch(field -> field.fieldName().equals(subject) && field.heads().size() == 1);
      case UNIQUE ->
          collection != null && isUnique(transaction.documents(Principal.NODE), collection, docId);
      case OPENED ->
          collection != null
              && !DocumentRights.CLOSED.equals(transaction.access().owner(collection, docId));
      case REVOKED ->
          collection != null
              && transaction.rights().relationships(collection, docId).entrySet().stream()
                  .filter(it -> it.getValue().isGranted())
                  .noneMatch(it -> subject.lines().anyMatch(Cure.line(it.getKey())::equals));
      case ERASED ->
          collection != null
              && transaction.markers().erasedAt(collection.collectionId(), docId).isPresent();
    };
  }

  private static boolean hasWon(CommitReader commits, CollectionVersion collection, DocId docId) {
    return commits
        .heads(docId)
        .filter(heads ->
            heads.fields().stream()
                .allMatch(it -> collection.isSecret(it.fieldName()) || hasWon(commits, it)))
        .isPresent();
  }

  private static boolean hasWon(CommitReader commits, CommitReader.FieldHeads field) {
    return field.heads().size() == 1
        || field.heads().stream()
            .flatMap(head -> commits.entry(head).stream())
            .max(Comparator.comparingLong(LogEntry::seq))
            .filter(last ->
                last.conflicts().stream()
                    .allMatch(it -> it.isWon() || !it.field().equals(field.fieldName())))
            .isPresent();
  }

  /** A relation can be violated as well, and has no index that could be examined. */
  private boolean isUnique(DocumentReader documents, CollectionVersion collection, DocId docId) {
    StoredDocument document = documents.get(collection, docId, false).orElse(null);
    List<IndexDescription> indexes =
        collection.indexes().stream().filter(IndexDescription::isUnique).toList();
    return document == null
        || ((String.join(",", collection.identity().key()).equals(subject)
                || indexes.stream()
                    .anyMatch(index -> String.join(",", names(index)).equals(subject)))
            && ownsKey(documents, collection, document)
            && indexes.stream().allMatch(index -> isAlone(documents, collection, index, document)));
  }

  /** A new generation shares its key until the deletion of the previous one has arrived. */
  private static boolean ownsKey(
      DocumentReader documents, CollectionVersion collection, StoredDocument document) {
    if (!collection.identity().hasKey()) {
      return true;
    }
    Map<String, Value> key =
        DeclaredKey.of(collection, name -> document.value(collection.indexOf(name)));
    if (key.values().stream().anyMatch(Value::isNull)) {
      return true;
    }
    DocId base = DeclaredKey.docId(collection, key);
    return Stream.concat(
            documents.get(collection, base, false).stream(),
            documents.aliases(collection, base).stream())
        .allMatch(it -> it.docId().equals(document.docId()));
  }

  private static boolean isAlone(
      DocumentReader documents,
      CollectionVersion collection,
      IndexDescription index,
      StoredDocument document) {
    List<Value> values = new ArrayList<>();
    for (String name : names(index)) {
      FieldKind kind = collection.field(name).map(collection::valueKind).orElse(null);
      if (kind == null || kind == FieldKind.JSON || kind.isArray()) {
        return false; // such a field has several entries
      }
      values.add(document.value(collection.indexOf(name)));
    }
    return values.stream().anyMatch(Value::isNull)
        || documents.hasAtMost(collection, index, values, 1);
  }

  private static List<String> names(IndexDescription index) {
    return index.fields().stream().map(IndexDescription.IndexedField::name).toList();
  }
}
