package io.defradb.query.operator;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the joins of a query: fetches the documents related to a row by point read, index
 * lookup, scan or hash join.
 *
 * <p>If the row stores the key, this is a point read; the last {@value #REMEMBERED_BYTES_MAX} bytes
 * read are cached. If the related documents store the key, it is an index lookup. If no index can
 * serve, as with deleted documents or a lens, it is a scan for the first row, repeated at most
 * {@value #SCANS_MAX} times. From the second row on it is a hash join over the whole related
 * collection, limited by the request's memory.
 */
final class RelatedDocuments {
  private static final long REMEMBERED_BYTES_MAX = 8L << 20;

  /**
   * Maximum number of scans for the first key. Selections and aggregates of a single document thus
   * use no memory.
   */
  private static final int SCANS_MAX = 16;

  private final ExecutionContext executionContext;
  private final Transaction transaction;
  private final DocumentReader documents;
  private final MemoryBudget budget;
  private final boolean isDeletedShown;
  private final Map<Relation, Remembered> remembered = new IdentityHashMap<>();
  private final Map<Relation, HashedSide> hashed = new IdentityHashMap<>();

  RelatedDocuments(ExecutionContext executionContext, boolean isDeletedShown) {
    this.executionContext = executionContext;
    this.isDeletedShown = isDeletedShown;
    this.transaction = executionContext.transaction();
    this.documents = executionContext.documents();
    this.budget = executionContext.budget();
  }

  /** Opens the documents related to {@code row}, by DocID. The caller closes the operator. */
  Operator open(Relation relation, Row row) {
    Analysis analysis = executionContext.analysis();
    return analysis == null
        ? join(relation, row)
        : analysis.open(
            relation,
            () ->
                AnalyzedSteps.of(
                    relation,
                    !isDeletedShown
                        && (analysis.canHideDocuments(relation.target()) || isLookup(relation))),
            () -> join(relation, row));
  }

  private Operator join(Relation relation, Row row) {
    if (relation.isEmbedded()) {
      return new RowsOperator(row.embedded(relation).iterator(), transaction);
    }
    if (relation.isPrimary()) {
      StoredDocument target = byKey(relation, row.value(relation.keyIndex()));
      List<Row> rows = target == null ? List.of() : List.of(new DocumentRow(target));
      return new RowsOperator(rows.iterator(), transaction);
    }
    Value.Text key = new Value.Text(row.docId().text());
    IndexDescription index = keyIndex(relation);
    if (index != null) {
      return new DocumentOperator(documents.byIndex(relation.target(), index, List.of(key)));
    }
    RangeReader linking = linking(relation, key);
    DocumentCursor candidates = linking == null ? null : linking.byDocId();
    if (candidates != null) {
      return new DocumentOperator(new KeyedCursor(candidates, relation.keyIndex(), key));
    }
    HashedSide side = hashed.computeIfAbsent(relation, it -> new HashedSide(key.value()));
    if (side.isScanned(key.value())) {
      return new DocumentOperator(
          new KeyedCursor(
              documents.scan(relation.target(), null, isDeletedShown), relation.keyIndex(), key));
    }
    return new RowsOperator(side.rows(relation, key.value()), transaction);
  }

  /** Returns whether related documents are found without a scan. */
  boolean isLookup(Relation relation) {
    return relation.isPrimary()
        || relation.isEmbedded()
        || keyIndex(relation) != null
        || linking(relation, new Value.Text("")) != null;
  }

  /**
   * Returns the range of the documents that link to a DocID, or {@code null} if no index has it.
   */
  private @Nullable RangeReader linking(Relation relation, Value docId) {
    return isDeletedShown
        ? null
        : executionContext
            .ranges(relation.target())
            .open(ValueRange.of(relation.target(), List.of(relation.keyIndex()), List.of(docId)));
  }

  /** Returns the plan of a list for one row. A short list is read whole. */
  PlanNode choose(PlanNode.RelatedRange list, Row row) {
    var docId = new Value.Text(row.docId().text());
    RangeReader whole = linking(list.relation(), docId);
    if (whole == null || whole.size() <= CollectionRanges.FEW) {
      return list.fallback();
    }
    PlanNode plan = list.planner().apply(docId);
    PlanNode unjoined = plan instanceof PlanNode.SemiJoin join ? join.fallback() : plan;
    return unjoined instanceof PlanNode.Sort
            && executionContext.costs().of(plan) > budget.documentsLeft()
        ? list.fallback()
        : plan;
  }

  /** Returns the index on the key, if it can be used: it has no deleted documents. */
  private @Nullable IndexDescription keyIndex(Relation relation) {
    return isDeletedShown ? null : relation.keyIndexDescription();
  }

  /** Returns the first related document, or null without one. */
  @Nullable Row first(Relation relation, Row row) {
    try (Operator rows = open(relation, row)) {
      return rows.next();
    }
  }

  private @Nullable StoredDocument byKey(Relation relation, Value key) {
    if (!(key instanceof Value.Text text)) {
      return null;
    }
    return remembered
        .computeIfAbsent(relation, it -> new Remembered())
        .get(text.value(), it -> documents.get(relation.target(), new DocId(it), isDeletedShown))
        .orElse(null);
  }

  /**
   * A hash table of the related documents by key. It is filled when a second key is looked up;
   * before that, the documents of the first key are stored after repeated lookups.
   */
  private final class HashedSide {
    private final String firstKey;
    private final Map<String, List<StoredDocument>> byKey = new HashMap<>();
    private int scans;
    private boolean isWhole;

    HashedSide(String firstKey) {
      this.firstKey = firstKey;
    }

    /**
     * Returns whether to scan for the key. This holds for the first few lookups of the first key,
     * and uses no memory.
     */
    boolean isScanned(String key) {
      if (isWhole || scans == SCANS_MAX || !firstKey.equals(key)) {
        return false;
      }
      scans++;
      return true;
    }

    Iterator<DocumentRow> rows(Relation relation, String key) {
      if (!isWhole && !byKey.containsKey(key)) {
        isWhole = !firstKey.equals(key);
        fill(relation);
      }
      return byKey.getOrDefault(key, List.of()).stream().map(DocumentRow::new).iterator();
    }

    /** Adds the missing documents of the first key and, if the table is complete, of all others. */
    private void fill(Relation relation) {
      boolean isFirstMissing = byKey.putIfAbsent(firstKey, new ArrayList<>(1)) == null;
      try (DocumentCursor cursor = documents.scan(relation.target(), null, isDeletedShown)) {
        for (StoredDocument it = cursor.next(); it != null; it = cursor.next()) {
          if (it.value(relation.keyIndex()) instanceof Value.Text key
              && (key.value().equals(firstKey) ? isFirstMissing : isWhole)) {
            budget.take(MemoryBudget.KEY_BYTES + it.sizeBytes());
            byKey.computeIfAbsent(key.value(), absent -> new ArrayList<>(1)).add(it);
          }
        }
      }
    }
  }

  /** A cache of the last documents read by key, including missing ones. */
  private static final class Remembered {
    private final Map<String, Optional<StoredDocument>> byKey =
        new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    Optional<StoredDocument> get(String key, Function<String, Optional<StoredDocument>> read) {
      Optional<StoredDocument> known = byKey.get(key);
      if (known == null) {
        known = read.apply(key);
        byKey.put(key, known);
        bytes += size(known);
        forgetOldest();
      }
      return known;
    }

    private void forgetOldest() {
      Iterator<Optional<StoredDocument>> oldest = byKey.values().iterator();
      while (bytes > REMEMBERED_BYTES_MAX && byKey.size() > 1) {
        bytes -= size(oldest.next());
        oldest.remove();
      }
    }

    private static long size(Optional<StoredDocument> document) {
      return MemoryBudget.KEY_BYTES + document.map(StoredDocument::sizeBytes).orElse(0L);
    }
  }

  /** Filters a cursor for documents with one key. */
  private static final class KeyedCursor implements DocumentCursor {
    private final DocumentCursor source;
    private final int keyIndex;
    private final Value key;

    KeyedCursor(DocumentCursor source, int keyIndex, Value key) {
      this.source = source;
      this.keyIndex = keyIndex;
      this.key = key;
    }

    @Override
    public @Nullable StoredDocument next() {
      StoredDocument document = source.next();
      while (document != null && !document.value(keyIndex).equals(key)) {
        document = source.next();
      }
      return document;
    }

    @Override
    public void close() {
      source.close();
    }
  }
}
