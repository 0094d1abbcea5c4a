package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.query.plan.Relation;
import io.defradb.request.Request.Explain;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code typeIndexJoin}, the query plan operator that joins
 * documents to related documents, only to produce GraphQL {@code @explain} output. It reads the
 * selected documents first and looks up the related ones. If an index of the related collection
 * serves the filter or the order, it is the reverse.
 */
final class JoinStep extends Step {
  private final Joins.Join join;
  private final Relation relation;
  private final Step parent;
  private final ScanStep parentScan;
  private final StepBuilder.Built child;
  private final boolean isInverted;
  private final Deque<StoredDocument> waiting = new ArrayDeque<>();
  private final Set<String> visited = new HashSet<>();

  /**
   * Creates the step.
   *
   * @param parent produces the selected documents, from {@code parentScan}
   * @param isInverted whether the related documents are read first
   */
  JoinStep(
      Joins.Join join,
      Step parent,
      ScanStep parentScan,
      StepBuilder.Built child,
      boolean isInverted) {
    super("typeIndexJoin", written(join, parentScan.collection()));
    this.join = join;
    this.relation = join.relation();
    this.parent = parent;
    this.parentScan = parentScan;
    this.child = child;
    this.isInverted = isInverted;
  }

  private static Value written(Joins.Join join, CollectionVersion from) {
    Relation relation = join.relation();
    ExplainJsonBuilder written =
        new ExplainJsonBuilder()
            .with("joinType", joinType(relation))
            .with("subTypeName", relation.name());
    if (!relation.isMany()) {
      written.with("direction", relation.isPrimary() ? "primary" : "secondary");
    }
    String rootName = join.otherSide(from);
    return (rootName.isEmpty() ? written : written.with("rootName", rootName)).done();
  }

  private static String joinType(Relation relation) {
    return relation.isMany() ? "typeJoinMany" : "typeJoinOne";
  }

  @Override
  void begin() {
    waiting.clear();
    visited.clear();
    child.top().begin();
    parent.begin();
  }

  @Override
  boolean advance() {
    waiting.poll();
    while (waiting.isEmpty()) {
      boolean isMore = isInverted ? fromChild() : fromParent();
      if (!isMore) {
        return false;
      }
    }
    return true;
  }

  private boolean fromParent() {
    if (!parent.next()) {
      return false;
    }
    StoredDocument document = Objects.requireNonNull(parent.document());
    if (!relation.isPrimary()) {
      childrenOf(document);
    } else if (document.value(relation.keyIndex()) instanceof Value.Text key) {
      find(child.top(), child.scan(), key.value());
    }
    waiting.add(document);
    return true;
  }

  private boolean fromChild() {
    if (!child.top().next()) {
      return false;
    }
    StoredDocument document = Objects.requireNonNull(child.top().document());
    if (relation.isPrimary()) {
      waiting.addAll(parentScan.collect(parentScan, lookup(document), it -> true));
    } else if (document.value(relation.keyIndex()) instanceof Value.Text key
        && visited.add(key.value())) {
      StoredDocument found = find(parent, parentScan, key.value());
      if (found != null) {
        if (relation.isMany() && join.isAnswered()) {
          childrenOf(found);
        }
        waiting.add(found);
      }
    }
    return true;
  }

  private void childrenOf(StoredDocument document) {
    child.scan().collect(child.top(), lookup(document), child.test());
  }

  /** Returns the lookup of the documents that store the key of {@code document}. */
  private ScanStep.KeyLookup lookup(StoredDocument document) {
    return new ScanStep.KeyLookup(relation.keyIndex(), document.docId().text());
  }

  /** Returns the document with a DocID, from a step that reads {@code scan}. */
  private static @Nullable StoredDocument find(Step step, ScanStep scan, String docId) {
    scan.restrictTo(List.of(new DocId(docId)));
    step.begin();
    return step.next() ? step.document() : null;
  }

  @Override
  @Nullable StoredDocument document() {
    return waiting.peek();
  }

  @Override
  Value below(Explain type) {
    Value root = parent.explained(type);
    if (type == Explain.EXECUTE) {
      return new ExplainJsonBuilder()
          .withAll(root)
          .with("subTypeScanNode", child.scan().attributes(type).done())
          .done();
    }
    Value both =
        new ExplainJsonBuilder()
            .with("root", root)
            .with("subType", child.top().explained(type))
            .done();
    return type == Explain.DEBUG ? ExplainJsonBuilder.of(joinType(relation), both) : both;
  }
}
