package io.defradb.query.plan;

import io.defradb.query.filter.ValueOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the output columns of a query plan and sorts them into response order, by the UTF-8
 * bytes of their names.
 */
final class Outputs {
  private final Map<String, Output> byName = new LinkedHashMap<>();

  boolean has(String name) {
    return byName.containsKey(name);
  }

  void add(Output output) {
    byName.put(output.name(), output);
  }

  List<Output> sorted() {
    var sorted = new ArrayList<>(byName.values());
    sorted.sort((a, b) -> ValueOrder.compareUtf8(a.name(), b.name()));
    return sorted;
  }
}
