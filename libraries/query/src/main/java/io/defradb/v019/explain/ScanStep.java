package io.defradb.v019.explain;

import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code scanNode}, the query plan operator that reads and filters
 * a collection's documents, only to produce GraphQL {@code @explain} output. It finds them by the
 * key of a relation, by DocID, by commit CID, or by an index that serves the filter or the order.
 * Otherwise it scans the whole collection.
 */
final class ScanStep extends Step {
  private final ExplainContext context;
  private final CollectionVersion collection;
  private final Select select;
  private final IndexChoice choice;
  private Predicate<StoredDocument> test;
  private @Nullable List<DocId> restriction;
  private @Nullable KeyLookup lookup;
  private @Nullable IndexReader indexReader;
  private @Nullable DocumentCursor source;
  private @Nullable StoredDocument current;
  private long documents;
  private long fields;
  private long indexEntries;

  /** A lookup of the documents with {@code key} in the field at {@code keyIndex}. */
  record KeyLookup(int keyIndex, String key) {}

  /**
   * Creates the step.
   *
   * @param select the selection that the scan serves
   */
  ScanStep(
      ExplainContext context,
      Value written,
      CollectionVersion collection,
      Select select,
      IndexChoice choice) {
    super("scanNode", written);
    this.context = context;
    this.collection = collection;
    this.select = select;
    this.choice = choice;
    this.test = context.test(collection, select.withFilter(choice.filter()));
    context.closeAfterwards(this::begin);
  }

  CollectionVersion collection() {
    return collection;
  }

  boolean isOrderedByIndex() {
    return choice.fit() != IndexChoice.Fit.NONE;
  }

  /**
   * Returns all rows of {@code top}, which reads from this scan, for one key. Then it restores the
   * interrupted scan.
   *
   * @param keyTest test of the documents with the key
   */
  List<StoredDocument> collect(Step top, KeyLookup keyLookup, Predicate<StoredDocument> keyTest) {
    DocumentCursor interrupted = source;
    Predicate<StoredDocument> before = test;
    source = null;
    lookup = keyLookup;
    test = keyTest;
    List<StoredDocument> found = new ArrayList<>();
    try {
      top.begin();
      while (top.next()) {
        StoredDocument document = top.document();
        if (document != null) {
          found.add(document);
        }
      }
      begin();
    } finally {
      lookup = null;
      test = before;
      source = interrupted; // is closed with this step, even after a failure
    }
    return found;
  }

  @Override
  void begin() {
    DocumentCursor read = source;
    source = null; // opened by the first call of next
    if (read != null) {
      read.close();
    }
  }

  @Override
  boolean advance() {
    DocumentCursor read = source == null ? open() : source;
    source = read;
    for (StoredDocument it = read.next(); it != null; it = read.next()) {
      if (test.test(it)) {
        current = it;
        return true;
      }
    }
    return false;
  }

  private DocumentCursor open() {
    if (lookup != null) {
      return byKey(lookup);
    }
    if (restriction != null) {
      return byDocId(restriction.stream());
    }
    if (select.cid() != null) {
      return cursor(context.past(collection, select.cid()).stream().peek(this::count));
    }
    IndexDescription index = choice.index();
    if (index != null) {
      List<IndexCondition> conditions = IndexCondition.of(collection, index, choice.filter());
      if (!conditions.isEmpty() || isOrderedByIndex()) {
        IndexReader entries =
            indexReader == null
                ? new IndexReader(context, collection, index, conditions)
                : indexReader;
        indexReader = entries;
        return byDocId(
            entries.read(choice.fit() == IndexChoice.Fit.BACKWARDS, () -> indexEntries++));
      }
    }
    List<String> docIds = select.docIds();
    return docIds == null || docIds.isEmpty()
        ? all()
        : byDocId(new TreeSet<>(docIds).stream().map(DocId::new));
  }

  private DocumentCursor byDocId(Stream<DocId> docIds) {
    return cursor(
        docIds.flatMap(docId -> context.document(collection, docId).stream()).peek(this::count));
  }

  private void count(StoredDocument document) {
    documents++;
    fields += ExplainContext.setFields(collection, document);
  }

  /**
   * Reads the documents with the key. Without an index, all documents before each of them count as
   * read, and at the end those after the last.
   */
  private DocumentCursor byKey(KeyLookup keyLookup) {
    String keyName = collection.fields().get(keyLookup.keyIndex()).name();
    IndexDescription keys = IndexChoice.on(collection, keyName);
    if (keys != null) {
      return byDocId(
          context.byIndex(collection, keys, keyLookup.key()).peek(entry -> indexEntries++));
    }
    ExplainContext.KeyedDocuments all = context.keyed(collection, keyLookup.keyIndex());
    Iterator<ExplainContext.Keyed> found =
        all.byKey().getOrDefault(keyLookup.key(), List.of()).iterator();
    return new DocumentCursor() {
      private long documentsBefore;
      private long fieldsBefore;

      @Override
      public @Nullable StoredDocument next() {
        if (!found.hasNext()) {
          countTo(all.documents(), all.fields());
          return null;
        }
        ExplainContext.Keyed keyed = found.next();
        countTo(keyed.documents(), keyed.fields());
        return context.document(collection, keyed.docId()).orElse(null);
      }

      private void countTo(long documentsRead, long fieldsRead) {
        documents += documentsRead - documentsBefore;
        fields += fieldsRead - fieldsBefore;
        documentsBefore = documentsRead;
        fieldsBefore = fieldsRead;
      }

      @Override
      public void close() {}
    };
  }

  private DocumentCursor all() {
    DocumentCursor cursor = context.scan(collection);
    return new DocumentCursor() {
      private @Nullable StoredDocument last;

      @Override
      public @Nullable StoredDocument next() {
        last = cursor.next();
        if (last != null) {
          count(last);
        }
        return last;
      }

      /**
       * Counts the document of the other status, deleted or live, that was read ahead to find the
       * end.
       */
      @Override
      public void close() {
        try {
          if (last != null && select.isDeletedShown()) {
            boolean isDeleted = last.isDeleted();
            StoredDocument other = cursor.next();
            while (other != null && other.isDeleted() == isDeleted) {
              other = cursor.next();
            }
            documents += other == null ? 0 : 1;
          }
        } finally {
          cursor.close();
        }
      }
    };
  }

  private static DocumentCursor cursor(Stream<StoredDocument> found) {
    Iterator<StoredDocument> rest = found.iterator();
    return new DocumentCursor() {
      @Override
      public @Nullable StoredDocument next() {
        return rest.hasNext() ? rest.next() : null;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  @Nullable StoredDocument document() {
    return current;
  }

  /** Restricts the documents, from the next {@link #begin} on. */
  void restrictTo(List<DocId> docIds) {
    restriction = docIds;
  }

  @Override
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    return calls
        .with("docFetches", documents)
        .with("fieldFetches", fields)
        .with("indexFetches", indexEntries);
  }
}
