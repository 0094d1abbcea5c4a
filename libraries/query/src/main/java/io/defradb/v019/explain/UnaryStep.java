package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A single-input operator in the imitation of the Go implementation's query plan, used only to
 * produce GraphQL {@code @explain} output. It forwards the input rows that match an optional
 * predicate.
 */
class UnaryStep extends Step {
  private final Step source;
  private final Predicate<StoredDocument> test;

  UnaryStep(String name, Value written, Step source) {
    this(name, written, source, document -> true);
  }

  /**
   * Creates a step.
   *
   * @param test test of documents; other rows always pass
   */
  UnaryStep(String name, Value written, Step source, Predicate<StoredDocument> test) {
    super(name, written);
    this.source = source;
    this.test = test;
  }

  final Step source() {
    return source;
  }

  @Override
  void begin() {
    source.begin();
  }

  @Override
  boolean advance() {
    while (source.next()) {
      if (isPassing()) {
        return true;
      }
      count(1);
    }
    return false;
  }

  final boolean isPassing() {
    StoredDocument document = source.document();
    return document == null || test.test(document);
  }

  @Override
  @Nullable StoredDocument document() {
    return source.document();
  }

  @Override
  Value below(Explain type) {
    return source.explained(type);
  }
}
