package io.defradb.v019.explain;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Cid;
import io.defradb.query.MutationRunner;
import io.defradb.query.operator.ExecutionContext;
import io.defradb.query.operator.MemoryBudget;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Planner;
import io.defradb.query.plan.RootPlan;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Mutation;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lets the plan operators of a GraphQL {@code @explain} request, which imitate the Go
 * implementation and never run ordinary queries, call the real query engine. They use the engine to
 * read, filter, group, count and change documents. This work is not included in the reported
 * counts. Not thread-safe.
 */
final class ExplainContext implements AutoCloseable {
  private final Transaction transaction;
  private final Principal principal;
  private final QueryLimits limits;
  private final Planner planner;
  private final boolean isDeletedShown;
  private final DocumentReader reader;
  private final MemoryBudget budget;
  private final MemoryBudget executionBudget;
  private final Map<Select, RowCondition> conditions = new IdentityHashMap<>();
  private final Map<Select, Set<Value>> groups = new IdentityHashMap<>();
  private final Map<String, KeyedDocuments> keyed = new HashMap<>();
  private final Map<IndexReader, List<IndexReader.Entry>> entries = new IdentityHashMap<>();
  private final List<Runnable> open = new ArrayList<>();
  private ExecutionContext execution;

  /**
   * Creates a context.
   *
   * @param isDeletedShown whether the field and its relations include deleted documents
   */
  ExplainContext(
      Transaction transaction,
      Principal principal,
      QueryLimits limits,
      Planner planner,
      boolean isDeletedShown) {
    this.transaction = transaction;
    this.principal = principal;
    this.limits = limits;
    this.planner = planner;
    this.isDeletedShown = isDeletedShown;
    this.reader = transaction.documents(principal);
    this.budget = limits.newKeptBudget();
    this.executionBudget = limits.newKeptBudget();
    this.execution = newLastingExecution();
  }

  /** Creates a context for one plan, which has run before the next one is created. */
  private ExecutionContext newExecution() {
    return new ExecutionContext(transaction, principal, limits, isDeletedShown);
  }

  /** Creates a context that is in use until documents change. */
  private ExecutionContext newLastingExecution() {
    executionBudget.clear();
    return new ExecutionContext(transaction, principal, limits, isDeletedShown, executionBudget);
  }

  /** Registers an action that closes what a step has opened. */
  void closeAfterwards(Runnable action) {
    open.add(action);
  }

  /** Runs all registered actions, even if one fails. */
  @Override
  public void close() {
    RuntimeException failure = null;
    for (Runnable action : open) {
      try {
        action.run();
      } catch (RuntimeException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  DocumentReader reader() {
    return reader;
  }

  Optional<StoredDocument> document(CollectionVersion collection, DocId docId) {
    return reader.get(collection, docId, isDeletedShown);
  }

  DocumentCursor scan(CollectionVersion collection) {
    return reader.scan(collection, null, isDeletedShown);
  }

  List<StoredDocument> past(CollectionVersion collection, String cid) {
    return reader.asOf(collection, Cid.fromText(cid), isDeletedShown, budget::take);
  }

  /**
   * Reserves memory for more entries, or throws TOO_LARGE.
   *
   * @param keys number of entries
   */
  void reserve(long keys) {
    budget.take(keys * MemoryBudget.KEY_BYTES);
  }

  /** Returns a test whether documents pass the filter of {@code select}. */
  Predicate<StoredDocument> test(CollectionVersion collection, Select select) {
    if (select.filter() == null) {
      return document -> true;
    }
    return document -> {
      RowCondition condition = conditions.get(select);
      if (condition == null) {
        condition = planner.condition(collection, select, transaction.catalog());
        conditions.put(select, condition);
      }
      return execution.isMet(condition, document);
    };
  }

  /** Returns a function from documents to the values of the named grouping keys. */
  Function<StoredDocument, Value> key(CollectionVersion collection, List<String> names) {
    List<Expression> keys = planner.groupKeys(collection, names, transaction.catalog());
    return document ->
        new Value.Items(keys.stream().map(it -> execution.evaluate(it, document)).toList());
  }

  /** Returns a test whether the group of a document passes the filter of {@code select}. */
  Predicate<StoredDocument> testGroup(
      CollectionVersion collection, Select select, List<String> groupBy) {
    Function<StoredDocument, Value> key = key(collection, groupBy);
    return document ->
        groups
            .computeIfAbsent(select, it -> passing(collection, it, key))
            .contains(key.apply(document));
  }

  private Set<Value> passing(
      CollectionVersion collection, Select select, Function<StoredDocument, Value> key) {
    Set<Value> passing = new HashSet<>();
    for (DocId member : newExecution().docIds(rows(select.whole().withFilter(select.filter())))) {
      document(collection, member).ifPresent(it -> passing.add(key.apply(it)));
    }
    return passing;
  }

  /** Returns the rows that a query of {@code field} returns, without its order and limit. */
  PlanNode rows(RootField field) {
    return unsorted(((RootPlan.Rows) plan(Request.Operation.QUERY, field)).select().rows());
  }

  private static PlanNode unsorted(PlanNode rows) {
    return switch (rows) {
      case PlanNode.Limit limit -> unsorted(limit.source());
      case PlanNode.Sort sort -> unsorted(sort.source());
      case PlanNode.OrderedRange ordered -> unsorted(ordered.sort());
      default -> rows;
    };
  }

  /** Returns the rows that are grouped; {@code rows} itself if these are not groups. */
  static PlanNode ungrouped(PlanNode rows) {
    PlanNode groups = rows;
    while (groups instanceof PlanNode.Filter filter) {
      groups = filter.source();
    }
    return groups instanceof PlanNode.Group group ? group.source() : rows;
  }

  long count(PlanNode rows) {
    return newExecution().count(rows);
  }

  private RootPlan plan(Request.Operation operation, RootField field) {
    var request = new Request(operation, List.of(field), null);
    return planner.plan(request, transaction.catalog()).getFirst();
  }

  /** Runs a mutation and returns the documents that it has created, updated or deleted. */
  List<DocId> change(Mutation mutation) {
    var change = (RootPlan.Change) plan(Request.Operation.MUTATION, mutation);
    List<DocId> changed = new MutationRunner(limits, transaction, principal).apply(change);
    keyed.clear();
    entries.clear();
    execution = newLastingExecution();
    return changed;
  }

  /**
   * Returns the entries of an index that a reader selects from. They are cached until documents
   * change, because a join inside a join reads them for every row.
   */
  List<IndexReader.Entry> entries(IndexReader indexReader) {
    return entries.computeIfAbsent(indexReader, IndexReader::entries);
  }

  /** Returns the documents that an index has for a relation key. */
  Stream<DocId> byIndex(CollectionVersion collection, IndexDescription index, String key) {
    List<DocId> found = new ArrayList<>();
    try (DocumentCursor cursor = reader.byIndex(collection, index, List.of(new Value.Text(key)))) {
      for (StoredDocument it = cursor.next(); it != null; it = cursor.next()) {
        found.add(it.docId());
      }
    }
    return found.stream();
  }

  /**
   * The documents of a collection by relation key.
   *
   * @param documents number of all documents, with and without a key
   * @param fields number of fields that are set in all documents
   */
  record KeyedDocuments(Map<String, List<Keyed>> byKey, long documents, long fields) {}

  /**
   * A document with a relation key.
   *
   * @param documents number of documents up to this one, in the order of a scan
   * @param fields number of fields that are set in these documents
   */
  record Keyed(DocId docId, long documents, long fields) {}

  /**
   * Returns the documents of a collection by their key in the field at {@code keyIndex}. They are
   * cached, because a join without an index counts a scan for every row.
   */
  KeyedDocuments keyed(CollectionVersion collection, int keyIndex) {
    return keyed.computeIfAbsent(
        collection.versionId() + "/" + keyIndex, absent -> readKeyed(collection, keyIndex));
  }

  private KeyedDocuments readKeyed(CollectionVersion collection, int keyIndex) {
    Map<String, List<Keyed>> byKey = new HashMap<>();
    long documents = 0;
    long fields = 0;
    try (DocumentCursor cursor = scan(collection)) {
      for (StoredDocument it = cursor.next(); it != null; it = cursor.next()) {
        documents++;
        fields += setFields(collection, it);
        if (it.value(keyIndex) instanceof Value.Text key) {
          reserve(2);
          byKey
              .computeIfAbsent(key.value(), absent -> new ArrayList<>())
              .add(new Keyed(it.docId(), documents, fields));
        }
      }
    }
    return new KeyedDocuments(byKey, documents, fields);
  }

  /** Returns the number of fields that are set in a document. */
  static long setFields(CollectionVersion collection, StoredDocument document) {
    long set = 0;
    for (int i = 0; i < collection.fields().size(); i++) {
      boolean isStored =
          collection.fields().get(i).kind() instanceof SchemaFieldKind.Scalar
              && !collection.fields().get(i).name().equals("_docID");
      if (isStored && !document.cbor(i).equals(ValueCbor.NULL)) {
        set++;
      }
    }
    return set;
  }
}
