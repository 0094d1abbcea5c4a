package io.defradb.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.hubs.LogComparison;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Copies a sink's positions from one hub to another, once the other has every commit that the sink
 * had written at these positions. A hub's position therefore never passes a record that it lacks.
 * For one thread.
 */
final class PositionCopier implements HubGroup.PairTask {
  /** Positions, and the end of the log just after they were read. */
  private record Sample(HubPositions positions, long seq) {}

  /**
   * The commits on which the positions depend. With a third hub, a position may have been copied
   * from there, and its commits cannot be told from those of other peers.
   */
  private record SinkScope(String sink, boolean hasThirdHub) implements LogComparison.Scopes {
    @Override
    public List<String> names() {
      return List.of(hasThirdHub ? "*" : "sink:" + sink);
    }

    @Override
    public String query(List<String> names) {
      return hasThirdHub ? "detail=brief" : "origin=ingest";
    }

    @Override
    public String of(JsonNode entry) {
      return hasThirdHub ? "*" : "sink:" + entry.path("origin").path("sink").asText();
    }
  }

  private final HubGroup hubs;
  private final Hub from;
  private final Hub to;
  private final String sink;
  private final LogComparison comparison;
  private @Nullable Sample waiting;

  PositionCopier(HubGroup hubs, Hub from, Hub to, String sink) {
    this.hubs = hubs;
    this.from = from;
    this.to = to;
    this.sink = sink;
    this.comparison = new LogComparison(from, to, new SinkScope(sink, hubs.all().size() > 2));
  }

  @Override
  public boolean step() throws InterruptedException {
    Sample sample = waiting;
    if (sample == null || !sample.positions().feedId().equals(from.feedId())) {
      HubPositions positions = HubPositions.read(from, sink);
      sample = new Sample(positions, from.probes().changesInfo().path("newestSeq").asLong());
      waiting = sample;
    }
    boolean hasMore = comparison.step();
    HubPositions target = HubPositions.read(to, sink);
    if (comparison.covers(sample.positions().feedId(), sample.seq(), target.feedId())) {
      waiting = null;
      copy(sample.positions(), target);
    }
    return hasMore;
  }

  private void copy(HubPositions sampled, HubPositions target) throws InterruptedException {
    HubPositions current = HubPositions.read(from, sink);
    for (StoredPosition position : sampled.stored().values()) {
      TopicPartition partition = position.partition();
      if (!current.stored().containsKey(partition)
          || current.offset(partition) < position.offset()) {
        continue; // it was reset or moved back since
      }
      if (!target.stored().containsKey(partition) || target.offset(partition) < position.offset()) {
        target.move(HubPositions.Move.COPY, position);
      }
      if (current.takeovers().containsKey(partition) && hasCaughtUp(position)) {
        current.move(HubPositions.Move.SETTLE, position);
      }
    }
  }

  /** Returns whether no other hub is ahead of a position, or has a takeover of its own. */
  private boolean hasCaughtUp(StoredPosition position) throws InterruptedException {
    for (Hub hub : hubs.all()) {
      if (hub.equals(to) || (!hub.equals(from) && hub.isResponding())) {
        HubPositions other = HubPositions.read(hub, sink);
        if (other.offset(position.partition()) > position.offset()
            || other.takeovers().containsKey(position.partition())) {
          return false;
        }
      }
    }
    return true;
  }
}
