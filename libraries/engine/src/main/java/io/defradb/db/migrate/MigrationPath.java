package io.defradb.db.migrate;

import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the shortest sequence of lenses (WASM schema migrations) that converts documents from one
 * schema version of a collection to another. A version refers to the one it was patched from, and
 * its lens transforms from there to it. In the other direction the lens is inverted.
 */
final class MigrationPath {
  /** A step between two adjacent versions. */
  record Step(String from, String to, LensConfig lens) {}

  private static final LensConfig NO_LENS = new LensConfig(List.of());

  private final Map<String, List<Step>> steps = new HashMap<>();

  /**
   * Collects the steps between the versions of one collection.
   *
   * @param versions of the collection
   * @param lenses a registered lens replaces that of the version's description
   */
  MigrationPath(List<CollectionVersion> versions, Lenses lenses) {
    for (CollectionVersion version : versions) {
      for (CollectionVersion.Source source : version.sources()) {
        if (source instanceof CollectionVersion.Source.Collection from) {
          LensConfig lens = lens(version.versionId(), from, lenses);
          String before = from.sourceCollectionId();
          add(new Step(before, version.versionId(), lens));
          add(new Step(version.versionId(), before, lens.inverted()));
        }
      }
    }
  }

  private static LensConfig lens(
      String versionId, CollectionVersion.Source.Collection source, Lenses lenses) {
    LensConfig given = lenses.registered(versionId);
    String json = source.transformJson();
    if (given != null) {
      return given;
    }
    return json == null ? NO_LENS : LensConfig.parse(json);
  }

  private void add(Step step) {
    steps.computeIfAbsent(step.from(), it -> new ArrayList<>()).add(step);
  }

  /** Returns the steps that have a lens, in order; empty if there is no path. */
  List<Step> steps(String fromVersionId, String toVersionId) {
    var lastStepTo = new HashMap<String, Step>();
    var open = new ArrayDeque<>(List.of(fromVersionId));
    while (!open.isEmpty() && !lastStepTo.containsKey(toVersionId)) {
      for (Step step : steps.getOrDefault(open.remove(), List.of())) {
        if (!step.to().equals(fromVersionId) && lastStepTo.putIfAbsent(step.to(), step) == null) {
          open.add(step.to());
        }
      }
    }
    var way = new ArrayDeque<Step>();
    for (Step step = lastStepTo.get(toVersionId);
        step != null;
        step = lastStepTo.get(step.from())) {
      if (!step.lens().modules().isEmpty()) {
        way.addFirst(step);
      }
    }
    return List.copyOf(way);
  }
}
