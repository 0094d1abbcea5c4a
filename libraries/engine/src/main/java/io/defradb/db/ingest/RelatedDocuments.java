package io.defradb.db.ingest;

import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.db.ingest.NumericKeys.Match;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Bytes;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the documents to which the foreign keys of ingested records refer. */
record RelatedDocuments(NumericKeys numericKeys, DuplicateRowCheck duplicates) {
  /**
   * Returns the DocID of a related document. The document need not exist yet, because its DocID is
   * derived from its business key. A unique index on the key also finds a document that was created
   * in another way.
   *
   * @param json the key in the collection {@code target}
   */
  DocId find(IngestCollection target, String relation, Bytes json, SourceRow row) {
    Map<String, Value> key = target.parseKey(json);
    boolean isByIndex = target.uniqueIndexOn(key).isPresent();
    Set<String> numbers = listed(row.numbers(), relation, key);
    Match match = numericKeys.find(target, key, numbers, isByIndex);
    Found found = match.found();
    if (found.live() != null) {
      return found.docId();
    }
    if (target.declaresOtherKey(key)) {
      throw IngestCollection.invalidKey(
          "the related document does not exist yet: refer to it by its declared key",
          "Relation",
          relation);
    }
    Set<String> doubtful = listed(row.decimals(), relation, key);
    doubtful.removeAll(numbers);
    duplicates.requireNoOtherScale(target, key, doubtful, isByIndex);
    numericKeys.recordSpelling(target, match.key(), numbers);
    return found.docId();
  }

  /** Returns the fields of a relation's key that are among the names. The caller may change it. */
  private static Set<String> listed(Set<String> names, String relation, Map<String, Value> key) {
    Set<String> fields = new HashSet<>(key.keySet());
    fields.removeIf(field -> !names.contains(relation + "." + field));
    return fields;
  }
}
