package io.defradb.v019.explain;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.request.Mutation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Imitates the Go implementation's query plan operators for create, update, upsert and delete, only
 * for GraphQL mutations with the {@code @explain} directive. It reads the matching documents,
 * applies the mutation, and returns the changed documents.
 */
final class ChangeStep extends UnaryStep {
  private final ExplainContext context;
  private final Mutation mutation;
  private final ScanStep scan;
  private boolean isDone;
  private long updates;

  ChangeStep(ExplainContext context, Mutation mutation, StepBuilder.Built rows) {
    super(name(mutation), written(mutation), rows.top());
    this.scan = rows.scan();
    this.context = context;
    this.mutation = mutation;
  }

  private static String name(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Create _ -> "createNode";
      case Mutation.Update _ -> "updateNode";
      case Mutation.Upsert _ -> "upsertNode";
      case Mutation.Delete _ -> "deleteNode";
    };
  }

  private static Value written(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Create create ->
          ExplainJsonBuilder.of(
              "input", ExplainJsonBuilder.list(create.inputs(), ChangeStep::object));
      case Mutation.Upsert upsert ->
          filtered(upsert)
              .with("create", object(upsert.create()))
              .with("update", object(upsert.update()))
              .done();
      case Mutation.Update update ->
          filtered(update)
              .with("docID", ExplainJsonBuilder.texts(update.docIds()))
              .with("input", update.input() == null ? Value.NULL : object(update.input()))
              .done();
      case Mutation.Delete delete ->
          filtered(delete).with("docID", ExplainJsonBuilder.texts(delete.docIds())).done();
    };
  }

  private static ExplainJsonBuilder filtered(Mutation mutation) {
    return new ExplainJsonBuilder().with("filter", WrittenFilter.of(mutation.filter()));
  }

  private static Value object(Map<String, Value> members) {
    return new Value.Fields(new TreeMap<>(members));
  }

  @Override
  boolean advance() {
    if (mutation instanceof Mutation.Delete) {
      boolean isMore = source().next();
      if (!isMore && !isDone) {
        isDone = true;
        context.change(mutation);
      }
      return isMore;
    }
    if (!isDone) {
      isDone = true;
      change();
      source().begin();
    }
    return source().next();
  }

  private void change() {
    boolean isCreated = mutation instanceof Mutation.Create;
    if (mutation instanceof Mutation.Upsert) {
      isCreated = !source().next();
      if (!isCreated) {
        source().next(); // a second document is an error
      }
    } else if (!isCreated) {
      source().run();
    }
    List<DocId> changed = context.change(mutation);
    updates = changed.size();
    if (isCreated && !changed.isEmpty()) {
      scan.restrictTo(changed);
    }
  }

  @Override
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    if (mutation instanceof Mutation.Upsert) {
      return new ExplainJsonBuilder();
    }
    return mutation instanceof Mutation.Update ? calls.with("updates", updates) : calls;
  }
}
