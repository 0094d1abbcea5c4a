package io.defradb.graphql.syntax;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Flattens a GraphQL selection set into its fields by expanding fragment spreads and inline
 * fragments. A fragment is expanded once per selection set, so cycles end; a budget limits
 * fragments that multiply each other. Not thread-safe; use one object per pass over the document.
 */
public final class FieldCollector {
  private final Map<String, Document.Fragment> fragments = new HashMap<>();
  private final int fieldsMax;
  private final Predicate<Node> isIncluded;
  private int fields;

  /**
   * Creates an expander that ignores directives.
   *
   * @param fieldsMax maximum number of fields and spreads in all calls together
   */
  public FieldCollector(Document document, int fieldsMax) {
    this(document, fieldsMax, node -> true);
  }

  /** Creates an expander that omits the fields and fragments that {@code isIncluded} rejects. */
  public FieldCollector(Document document, int fieldsMax, Predicate<Node> isIncluded) {
    this.isIncluded = isIncluded;
    document.fragments().forEach(it -> fragments.putIfAbsent(it.name(), it));
    this.fieldsMax = fieldsMax;
  }

  /**
   * Returns the fields of a selection set in the order written, with fragments expanded. All type
   * conditions are assumed to match.
   *
   * @throws DefraException TOO_LARGE above the budget
   */
  public List<Node.Field> spread(List<Node> nodes) {
    var found = new ArrayList<Node.Field>();
    var seen = new HashSet<String>();
    var open = new ArrayDeque<Iterator<Node>>();
    open.push(nodes.iterator());
    while (!open.isEmpty()) {
      if (!open.peek().hasNext()) {
        open.pop();
        continue;
      }
      Node node = open.peek().next();
      if (!isIncluded.test(node)) {
        count();
        continue;
      }
      switch (node) {
        case Node.Field field -> {
          count();
          found.add(field);
        }
        case Node.Inline inline -> open.push(inline.children().iterator());
        case Node.Spread(String name, _) -> {
          Document.Fragment fragment = fragments.get(name);
          if (fragment != null && seen.add(name)) {
            count();
            open.push(fragment.children().iterator());
          }
        }
      }
    }
    return found;
  }

  /**
   * Returns the expanded fields by response name. Fields with the same response name become one,
   * with the children of both.
   */
  public Map<String, Node.Field> merge(List<Node> nodes) {
    var merged = new LinkedHashMap<String, Node.Field>();
    for (Node.Field field : spread(nodes)) {
      merged.merge(field.responseName(), field, FieldCollector::both);
    }
    return merged;
  }

  private static Node.Field both(Node.Field first, Node.Field second) {
    if (first.children() == null || second.children() == null) {
      return first;
    }
    var children = new ArrayList<>(first.children());
    children.addAll(second.children());
    return new Node.Field(
        first.alias(), first.name(), first.arguments(), first.directives(), children);
  }

  private void count() {
    if (++fields > fieldsMax) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "request is too large", "Limit", "fields", "Max", fieldsMax);
    }
  }
}
