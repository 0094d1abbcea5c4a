package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.errors.ConnectException;

/** Deletes the offsets of the source, or moves them back. */
public record OffsetChanges(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    if (dice.oneIn(2)) {
      lake.world.trace.note("the source's offsets are deleted");
      lake.source.deleteOffsets();
      return;
    }
    int distance = 1 + dice.below(40);
    try {
      lake.source.alterOffsets(offset -> movedBack(offset, distance));
      lake.incidents.wereOffsetsMovedBack = true;
      lake.world.trace.note("the source's offsets move back by %d", distance);
    } catch (ConnectException rejection) {
      lake.world.trace.remark("moving the source's offsets back is rejected");
    }
  }

  private static Map<String, ?> movedBack(Map<String, ?> offset, int distance) {
    Map<String, Object> moved = new TreeMap<>(offset);
    if (offset.get("seq") instanceof Long seq) {
      moved.keySet().removeAll(List.of("index", "parts", "seenSeq", "seenTime"));
      moved.put("seq", Math.max(0, seq - distance));
    }
    return moved;
  }
}
