package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the operators that imitate the Go implementation's query plan to produce GraphQL
 * {@code @explain} output; they never run ordinary queries. A node describes itself in the
 * requested explain mode; when it runs, it returns rows and counts its calls. Not thread-safe.
 */
abstract class Step {
  private final String name;
  private final Value written;
  private long iterations;

  /**
   * Creates a step.
   *
   * @param written the attributes that follow from the request
   */
  Step(String name, Value written) {
    this.name = name;
    this.written = written;
  }

  /** Starts from the first row, without resetting the counts. */
  void begin() {}

  /** Advances to the next row; returns false at the end. */
  final boolean next() {
    iterations++;
    return advance();
  }

  abstract boolean advance();

  /** Reads all rows. */
  final void run() {
    begin();
    boolean isMore = true;
    while (isMore) {
      isMore = next();
    }
  }

  /** Counts more calls. */
  final void count(long calls) {
    iterations += calls;
  }

  /** Returns the current row; null if it is not a document. */
  @Nullable StoredDocument document() {
    return null;
  }

  /** Returns an object with the node's name, its attributes and the nodes below it. */
  Value explained(Explain type) {
    return ExplainJsonBuilder.of(name, attributes(type).withAll(below(type)).done());
  }

  /** Returns the attributes of this node alone. */
  final ExplainJsonBuilder attributes(Explain type) {
    return switch (type) {
      case SIMPLE -> new ExplainJsonBuilder().withAll(written);
      case DEBUG -> new ExplainJsonBuilder();
      case EXECUTE -> counts(new ExplainJsonBuilder().with("iterations", iterations));
      case ANALYZE -> throw new IllegalArgumentException("the Go node has no analysis to imitate");
    };
  }

  /** Returns everything that this node has counted. */
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    return calls;
  }

  /** Returns the nodes below this one. */
  Value below(Explain type) {
    return ExplainJsonBuilder.EMPTY;
  }
}
