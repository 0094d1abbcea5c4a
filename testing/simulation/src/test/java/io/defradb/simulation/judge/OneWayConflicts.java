package io.defradb.simulation.judge;

import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.List;
import java.util.Objects;

/** Finds the writes of devices that have lost against a write that no flow sends to them. */
record OneWayConflicts(World world) {

  /** Allows an alarm for a hub's copy that has such a write. */
  void judge(Copy copy, Verdict verdict) {
    List<Write> all = world.ledger.below(copy.docId(), copy.heads());
    if (copy.type().allFlows().anyMatch(flow -> !flow.isDown())
        && all.stream().anyMatch(write -> !write.author().isHub && hasLost(copy, write, all))) {
      verdict.allowAlarm(copy.type(), copy.docId());
    }
  }

  private boolean hasLost(Copy copy, Write write, List<Write> all) {
    return all.stream()
        .filter(other -> other.author() != write.author())
        .filter(other -> !world.ledger.follows(write, other))
        .filter(other -> !world.ledger.follows(other, write))
        .anyMatch(other -> mayHaveWonAField(other, write, copy, all));
  }

  /** A write that has replaced either value hides which of them had won. */
  private boolean mayHaveWonAField(Write winner, Write loser, Copy copy, List<Write> all) {
    List<Write> later =
        all.stream()
            .filter(it -> world.ledger.follows(it, winner) || world.ledger.follows(it, loser))
            .toList();
    return winner.values().keySet().stream()
        .filter(field -> !field.equals(Type.COUNT) && !field.equals(Type.LOAD))
        .filter(loser.values()::containsKey)
        .filter(field -> !Objects.equals(winner.values().get(field), loser.values().get(field)))
        .anyMatch(field ->
            Objects.equals(winner.values().get(field), copy.values().get(field))
                || later.stream().anyMatch(it -> it.values().containsKey(field)));
  }
}
