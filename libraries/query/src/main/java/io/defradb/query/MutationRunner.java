package io.defradb.query;

import io.defradb.acp.Principal;
import io.defradb.db.DocIdList;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.identity.KeyFinder;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.operator.Analysis;
import io.defradb.query.operator.ExecutionContext;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RootPlan;
import io.defradb.query.plan.SelectPlan;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs create, update, upsert and delete mutations and writes exactly the changed documents as the
 * response, also those that no longer match the filter. All affected documents are determined
 * before the first write.
 */
public final class MutationRunner {
  private static final int SAMPLED_ROWS = 1000;
  private static final Set<Value.Type> EXACT_TYPES =
      Set.of(Value.Type.TEXT, Value.Type.INT, Value.Type.BOOL);

  private final QueryLimits limits;
  private final Transaction transaction;
  private final Principal principal;
  private final @Nullable Analysis analysis;

  public MutationRunner(QueryLimits limits, Transaction transaction, Principal principal) {
    this(limits, transaction, principal, null);
  }

  MutationRunner(
      QueryLimits limits,
      Transaction transaction,
      Principal principal,
      @Nullable Analysis analysis) {
    this.analysis = analysis;
    this.limits = limits;
    this.transaction = transaction;
    this.principal = principal;
  }

  void run(RootPlan.Change change, JsonWriter out) {
    Mutation mutation = change.mutation();
    DocIdList changed =
        analysis == null
            ? apply(change)
            : analysis.runWrite(change.collection(), () -> apply(change));
    if (!principal.rights().mayRead(change.collection().name())) {
      out.beginArray().endArray(); // the caller may only create documents
      return;
    }
    boolean isDelete = mutation instanceof Mutation.Delete;
    boolean isSorted =
        isDelete || (mutation instanceof Mutation.Create create && !create.keepsOrder());
    var rows =
        new PlanNode.DocIdLookup(
            change.collection(), isSorted ? changed.sorted() : changed, isDelete);
    newContext().write(new SelectPlan(rows, change.answer().outputs()), out);
  }

  /** Changes the documents, and returns those that it has created, updated or deleted. */
  public DocIdList apply(RootPlan.Change change) {
    principal.rights().requireWrite(change.collection().name());
    return switch (change.mutation()) {
      case Mutation.Create create -> create(change, create);
      case Mutation.Upsert upsert -> upsert(change, upsert);
      case Mutation.Update update -> {
        requireNotEvicted(change, update.docIds());
        yield update(change, update);
      }
      case Mutation.Delete delete -> {
        requireNotEvicted(change, delete.docIds());
        yield delete(change);
      }
    };
  }

  /** Rejects a mutation that names an evicted document, which it would otherwise skip. */
  private void requireNotEvicted(RootPlan.Change change, @Nullable List<String> docIds) {
    if (docIds != null) {
      DocumentWriter writer = transaction.writer(principal);
      docIds.forEach(docId -> writer.requireNotEvicted(change.collection(), new DocId(docId)));
    }
  }

  private DocIdList create(RootPlan.Change change, Mutation.Create create) {
    var encryption =
        new DocumentWriter.EncryptionChoice(create.isEncrypted(), create.encryptedFields());
    transaction.checkCapacity(create.inputs().size());
    DocumentWriter writer = transaction.writer(principal);
    var docIds = new DocIdList.Builder();
    for (Map<String, Value> input : create.inputs()) {
      docIds.add(writer.create(change.collection(), input, encryption));
    }
    return docIds.build();
  }

  /**
   * Returns the documents to change. A filter that is a key names its document, as a DocID does.
   */
  private DocIdList matching(RootPlan.Change change) {
    DocIdList docIds = newContext().docIds(change.matching());
    if (docIds.isEmpty()
        && change.matching() instanceof PlanNode.Filter filter
        && filter.source() instanceof PlanNode.KeyLookup lookup) {
      transaction
          .writer(principal)
          .requireNotEvicted(
              change.collection(),
              new KeyFinder(transaction.documents(principal), transaction.local())
                  .latestDocId(change.collection(), lookup.key()));
    }
    return docIds;
  }

  private DocIdList update(RootPlan.Change change, Mutation.Update update) {
    // Without input a commit is written as well, as in the Go node, so that the heads agree.
    Map<String, Value> input = Objects.requireNonNullElse(update.input(), Map.of());
    DocIdList docIds = matching(change);
    transaction.checkCapacity(docIds.size());
    boolean isChangeAnswered = // old values do not predict the response size
        update.selections().stream()
            .anyMatch(it -> it instanceof Selection.Field field && input.containsKey(field.name()));
    if (!isChangeAnswered) {
      requireShortAnswer(change, docIds.size());
    }
    DocumentWriter writer = transaction.writer(principal);
    docIds.forEach(docId -> writer.update(change.collection(), docId, input));
    return docIds;
  }

  /** Updates the single matching document or creates a new one. */
  private DocIdList upsert(RootPlan.Change change, Mutation.Upsert upsert) {
    // Two matches are enough to reject the request.
    DocIdList matching = newContext().docIds(new PlanNode.Limit(change.matching(), 0, 2));
    if (matching.size() > 1) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST, "cannot upsert multiple matching documents");
    }
    DocumentWriter writer = transaction.writer(principal);
    if (matching.isEmpty()) {
      var created = new DocIdList.Builder();
      created.add(
          writer.create(
              change.collection(), upsert.create(), DocumentWriter.EncryptionChoice.NONE));
      transaction.noteAbsent(change.collection(), required(change.collection(), upsert.filter()));
      return created.build();
    }
    writer.update(change.collection(), matching.getFirst(), upsert.update());
    return matching;
  }

  /** Returns the strings, integers and booleans that a filter requires by {@code _eq}. */
  private static Map<String, Value> required(CollectionVersion collection, Filter filter) {
    Map<String, Value> values = new HashMap<>();
    for (Filter part : filter.conjuncts().toList()) {
      if (part instanceof Filter.OnField field
          && field.path().isEmpty()
          && collection.field(field.name()).filter(CollectionField::isStored).isPresent()) {
        List<Filter.Condition> conditions =
            field.condition() instanceof Filter.Condition.All all
                ? all.parts()
                : List.of(field.condition());
        for (Filter.Condition condition : conditions) {
          if (condition instanceof Filter.Condition.Compare compare
              && compare.operator().equals("_eq")
              && EXACT_TYPES.contains(compare.operand().type())) {
            values.put(field.name(), compare.operand());
          }
        }
      }
    }
    return values;
  }

  private DocIdList delete(RootPlan.Change change) {
    DocIdList docIds = matching(change);
    transaction.checkCapacity(docIds.size());
    requireShortAnswer(change, docIds.size());
    DocumentWriter writer = transaction.writer(principal);
    docIds.forEach(docId -> writer.delete(change.collection(), docId));
    return docIds;
  }

  /**
   * Estimates the response size from the first {@value #SAMPLED_ROWS} rows and rejects a mutation
   * whose response would be too large, before any document is written.
   */
  private void requireShortAnswer(RootPlan.Change change, long rows) {
    if (rows > SAMPLED_ROWS) {
      var sample = new JsonWriter();
      var first = new PlanNode.Limit(change.matching(), 0, SAMPLED_ROWS);
      newContext().write(new SelectPlan(first, change.answer().outputs()), sample);
      limits.checkResponseSize(sample.length() * rows / SAMPLED_ROWS);
    }
  }

  /** Creates a new context for every read, because it caches values that a write makes stale. */
  private ExecutionContext newContext() {
    return new ExecutionContext(transaction, principal, limits).analyzedBy(analysis);
  }
}
