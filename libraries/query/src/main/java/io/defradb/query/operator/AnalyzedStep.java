package io.defradb.query.operator;

import io.defradb.document.JsonWriter;
import io.defradb.query.plan.PlanNode;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One operator in the tree of an {@link Analysis}, with the totals of all its runs. */
final class AnalyzedStep {
  private final String operator;
  private final Map<String, String> texts = new LinkedHashMap<>();
  private final Map<String, Long> counts = new LinkedHashMap<>();
  private final List<CollectionVersion> collections = new ArrayList<>();
  private final List<AnalyzedStep> inputs = new ArrayList<>();
  private final Map<Object, AnalyzedStep> inputsByKey = new IdentityHashMap<>();
  private final Map<String, AnalyzedStep> inputsByShape = new HashMap<>();
  private boolean isOpaque;
  private boolean isPlanning;
  private long loops;
  private long fallbacks;
  private String fallbackReason = "";
  private long nanos;

  AnalyzedStep(String operator) {
    this.operator = operator;
  }

  AnalyzedStep with(String name, String text) {
    texts.put(name, text);
    return this;
  }

  AnalyzedStep with(String name, long number) {
    counts.put(name, number);
    return this;
  }

  /** Names the collection that the step reads or writes. */
  AnalyzedStep on(CollectionVersion collection) {
    return onAnyOf(List.of(collection)).with("collection", collection.name());
  }

  /** Notes collections that the step may read, without showing their names. */
  AnalyzedStep onAnyOf(List<CollectionVersion> more) {
    collections.addAll(more);
    return this;
  }

  /** Keeps the step from recording its inputs and its choices. */
  AnalyzedStep opaque() {
    isOpaque = true;
    return this;
  }

  /**
   * Notes that the step plans its inputs anew for each run, so that they are recognized by their
   * shape.
   */
  AnalyzedStep planning() {
    isPlanning = true;
    return this;
  }

  boolean isOpaque() {
    return isOpaque;
  }

  List<CollectionVersion> collections() {
    return collections;
  }

  @Nullable AnalyzedStep input(Object key) {
    return isPlanning && key instanceof PlanNode node
        ? inputsByShape.get(AnalyzedSteps.shape(node))
        : inputsByKey.get(key);
  }

  void addInput(Object key, AnalyzedStep input) {
    if (isPlanning && key instanceof PlanNode node) {
      inputsByShape.put(AnalyzedSteps.shape(node), input.planning());
    } else {
      inputsByKey.put(key, input);
    }
    inputs.add(input);
  }

  void count(String name, long amount) {
    counts.merge(name, amount, Long::sum);
  }

  void countLoop() {
    loops++;
  }

  void addNanos(long more) {
    nanos += more;
  }

  void fallBack(String reason) {
    fallbacks++;
    fallbackReason = reason;
  }

  private void write(boolean hasTimes, JsonWriter out) {
    if (fallbacks == loops && inputs.size() == 1) { // only the input has really run
      AnalyzedStep input = inputs.getFirst();
      (fallbackReason.isEmpty() ? input : input.with("indexSkipped", fallbackReason))
          .write(hasTimes, out);
      return;
    }
    out.beginObject().name("operator").string(operator);
    texts.forEach((name, text) -> out.name(name).string(text));
    counts.forEach((name, count) -> out.name(name).number(count.longValue()));
    if (loops > 1) {
      out.name("loops").number(loops);
    }
    if (hasTimes) {
      writeMillis(nanos, out);
    }
    if (!inputs.isEmpty()) {
      writeInputs("inputs", hasTimes, out);
    }
    out.endObject();
  }

  void writeInputs(String name, boolean hasTimes, JsonWriter out) {
    out.name(name).beginArray();
    inputs.forEach(input -> input.write(hasTimes, out));
    out.endArray();
  }

  static void writeMillis(long nanos, JsonWriter out) {
    out.name("millis").number(Math.round(nanos / 1e3) / 1e3);
  }
}
