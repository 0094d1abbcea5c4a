package io.defradb.simulation.world;

import io.defradb.libp2p.transport.memory.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Lists what has happened in a run, with the simulated time and the feature that caused it. */
public final class Trace {
  private final Schedule schedule;
  private final List<String> lines = new ArrayList<>();
  private final Set<String> actors = new TreeSet<>();
  private String actor = "";

  Trace(Schedule schedule) {
    this.schedule = schedule;
  }

  /** Runs an action, and attributes its notes to a feature. */
  public void as(String feature, Runnable action) {
    String outer = actor;
    actor = feature;
    action.run();
    actor = outer;
  }

  String actor() {
    return actor;
  }

  /** Adds a line, with which the current feature counts as having taken effect. */
  public void note(String format, Object... arguments) {
    actors.add(actor);
    remark(format, arguments);
  }

  /** Adds a line about an attempt without an effect. */
  public void remark(String format, Object... arguments) {
    lines.add(
        String.format(
            Locale.ROOT,
            "%9.3f %-18s %s",
            schedule.nanoTime() / 1e9,
            actor,
            format.formatted(arguments)));
  }

  public boolean hasActed(String feature) {
    return actors.contains(feature);
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
