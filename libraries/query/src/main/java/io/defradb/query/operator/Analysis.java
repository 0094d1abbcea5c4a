package io.defradb.query.operator;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocIdList;
import io.defradb.db.ValueRange;
import io.defradb.document.JsonWriter;
import io.defradb.schema.CollectionVersion;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the operators that one request runs, for {@code @explain(type: analyze)}. An operator
 * that is opened or read while another one works becomes its input. Not thread-safe.
 *
 * <p>Operators see only documents that the caller may read, so their rows reveal nothing. Times,
 * and the choice between a range and a scan, also depend on hidden documents. Both are left out
 * once the request uses a collection with a policy.
 */
public final class Analysis {
  /** Bounds the tree, in which a plan that several selections share appears once for each. */
  private static final int STEPS_MAX = 1000;

  private final Catalog catalog;
  private final Principal principal;
  private final long beginNanos = System.nanoTime();
  private final AnalyzedStep root = new AnalyzedStep("request");

  /** The step that works now; null inside a step whose inputs are not recorded. */
  private @Nullable AnalyzedStep current = root;

  private int steps;
  private boolean isTruncated;
  private boolean isTimeHidden;

  public Analysis(Catalog catalog, Principal principal) {
    this.catalog = catalog;
    this.principal = principal;
  }

  /** Runs a top-level field of the request. */
  public void runField(String name, Runnable work) {
    run(
        new Object(),
        () -> new AnalyzedStep("field").with("name", name),
        () -> {
          work.run();
          return name;
        });
  }

  /** Runs the writes of a mutation, which return the changed documents. */
  public DocIdList runWrite(CollectionVersion collection, Supplier<DocIdList> work) {
    return run(
        new Object(),
        () -> new AnalyzedStep("write").on(collection),
        () -> {
          DocIdList changed = work.get();
          count("rows", changed.size());
          return changed;
        });
  }

  /**
   * Runs work as an input of the current step.
   *
   * @param key identifies the step, whose repetitions are added up
   */
  <T> T run(Object key, Supplier<AnalyzedStep> description, Supplier<T> work) {
    return within(begin(key, description), work);
  }

  /** Opens an operator like {@link #run}, and records its rows and its time. */
  Operator open(Object key, Supplier<AnalyzedStep> description, Supplier<Operator> opening) {
    AnalyzedStep step = begin(key, description);
    Operator operator = within(step, opening);
    if (step == null) {
      return operator;
    }
    step.count("rows", 0);
    Supplier<@Nullable Row> next = operator::next;
    return new Operator() {
      @Override
      public @Nullable Row next() {
        Row row = within(step, next);
        step.count("rows", row == null ? 0 : 1);
        return row;
      }

      @Override
      public void close() {
        operator.close();
      }
    };
  }

  private @Nullable AnalyzedStep begin(Object key, Supplier<AnalyzedStep> description) {
    AnalyzedStep parent = current;
    if (parent == null) {
      return null;
    }
    AnalyzedStep step = parent.input(key);
    if (step == null) {
      if (steps == STEPS_MAX) {
        isTruncated = true;
        isTimeHidden = true; // the missing steps may read a collection with a policy
        return null;
      }
      steps++;
      step = description.get();
      isTimeHidden |= step.collections().stream().anyMatch(this::canHideDocuments);
      parent.addInput(key, step);
    }
    step.countLoop();
    return step;
  }

  private <T extends @Nullable Object> T within(@Nullable AnalyzedStep step, Supplier<T> work) {
    AnalyzedStep outer = current;
    current = step == null || step.isOpaque() ? null : step;
    long begin = System.nanoTime();
    try {
      return work.get();
    } finally {
      current = outer;
      if (step != null) {
        step.addNanos(System.nanoTime() - begin);
      }
    }
  }

  /** Adds to a number of the current step. */
  void count(String name, long amount) {
    if (current != null) {
      current.count(name, amount);
    }
  }

  /** Notes the range that the current step reads. */
  void noteRange(ValueRange range) {
    if (current != null) {
      current.with("index", AnalyzedSteps.indexName(range));
    }
  }

  /** Notes why the current step leaves its work to its input. */
  void noteFallback(String reason) {
    if (current != null) {
      current.fallBack(reason);
    }
  }

  /** Returns whether a collection can have documents or values that the caller may not read. */
  boolean canHideDocuments(CollectionVersion collection) {
    return !principal.isTrusted()
        && (collection.policy() != null || !principal.rights().mayRead(collection.name()));
  }

  Catalog catalog() {
    return catalog;
  }

  /** Writes the result, given the size of the data that the request would have returned. */
  public void write(long dataBytes, JsonWriter out) {
    out.beginObject();
    if (!isTimeHidden) {
      AnalyzedStep.writeMillis(System.nanoTime() - beginNanos, out);
    }
    out.name("bytes").number(dataBytes);
    if (isTruncated) {
      out.name("truncated").bool(true);
    }
    root.writeInputs("fields", !isTimeHidden, out);
    out.endObject();
  }
}
