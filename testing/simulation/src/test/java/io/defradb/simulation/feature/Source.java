package io.defradb.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.Principal;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.db.feed.FeedQuery;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.FeedSink;
import io.defradb.db.feed.Shard;
import io.defradb.db.feed.SnapshotQuery;
import io.defradb.db.feed.SnapshotReader;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a hub's change feed by the protocol of the source connector: a snapshot, then the events
 * after a stored position, with reports of what is delivered. It takes a new snapshot when its feed
 * is gone. The table that the events yield must equal the hub, and no event may come twice. In a
 * run with a lake, the real connector takes its place.
 */
public final class Source implements Feature {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NAME = "lake";
  private static final String CONSUMER = NAME + "-0";

  private final World world;
  private final Dice dice;
  private final Map<String, JsonNode> table = new TreeMap<>();
  private final Set<String> commits = new HashSet<>();
  private @Nullable Position position;

  private record Position(Member hub, String feedId, Feed.Start.After after) {}

  public Source(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void observe() {
    if (world.setup.hasLake) {
      return;
    }
    Member hub =
        position != null && position.hub.isActive()
            ? position.hub
            : dice.any(world.hubs()).orElseThrow();
    if (!hub.isRunning()
        || !hub.knows(world.setup.types.get(0), Type.SITE)
        || (position != null && dice.oneIn(2))) {
      return;
    }
    try {
      if (position == null || position.hub != hub) {
        snapshot(hub);
      }
      poll(position);
      world.runningHubs().filter(other -> other != hub).forEach(Source::release);
    } catch (FeedGoneException gone) {
      if (!hub.hasLostDataSince(Duration.ZERO)) {
        throw new Violation("a feed is gone without a cause", hub + ": " + gone.getMessage());
      }
      world.trace.note("the source must take a snapshot: %s", gone.getMessage());
      position = null;
    } catch (DefraException failure) {
      assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.STORAGE_FULL);
    }
  }

  private static void release(Member hub) {
    if (!hub.node.feed().consumers().isEmpty()) {
      hub.node.feed().unregister(CONSUMER);
    }
  }

  private List<String> collections() {
    return world.setup.types.stream()
        .filter(type -> type.directive.isEmpty())
        .map(type -> type.name)
        .toList();
  }

  private void snapshot(Member hub) {
    table.clear();
    commits.clear();
    var query = new SnapshotQuery(collections(), Shard.ALL, null);
    try (SnapshotReader reader = hub.node.feed().snapshot(query, Principal.NODE)) {
      FeedSink rows = sink(row -> table.put(row.get("docID").asText(), row.get("document")));
      assertThat(reader.read(rows, Long.MAX_VALUE)).as("more documents").isFalse();
      Instant time =
          hub.node.replica().log(Math.max(0, reader.seq() - 1)).stream()
              .map(LogEntry::time)
              .findFirst()
              .orElse(null);
      position = new Position(hub, reader.feedId(), new Feed.Start.After(reader.seq(), time));
    }
    world.trace.note("the source has a snapshot of %s", hub);
  }

  private void poll(Position from) {
    Feed feed = from.hub.node.feed();
    var query =
        new FeedQuery(
            Set.copyOf(collections()),
            Set.of(),
            Shard.ALL,
            Set.of(LogEntry.Kind.DOCUMENT),
            Set.of(),
            Set.of(FeedQuery.Part.AFTER),
            false,
            FeedQuery.Detail.FULL,
            DocumentFilter.NONE);
    FeedReader reader = feed.open(from.feedId, from.after, query, Principal.NODE);
    reader.read(sink(this::apply), Long.MAX_VALUE);
    var after = new Feed.Start.After(reader.lastSeq(), reader.lastTime());
    position = new Position(from.hub, from.feedId, after);
    if (!after.equals(from.after)
        || feed.consumers().stream().noneMatch(it -> it.readSeq() == after.seq())) {
      Map<String, Deliveries.Delivered> ranges = new TreeMap<>();
      collections().forEach(name -> ranges.put(name, new Deliveries.Delivered(0, after.seq(), "")));
      var report = new DeliveryReport(NAME, from.feedId, 1, Set.of(0), ranges);
      feed.register(CONSUMER, from.feedId, after.seq(), Duration.ofDays(1), report, after);
    }
  }

  private void apply(JsonNode event) {
    String docId = event.get("docID").asText();
    if (!event.has("erased") && !commits.add(event.get("cid").asText()) && !isLate(event)) {
      throw new Violation("the source repeats an event", event.toString());
    }
    if (event.get("op").asText().equals("delete")) {
      table.remove(docId);
    } else if (event.hasNonNull("after") && !event.has("deleted")) {
      table.put(docId, event.get("after"));
    }
  }

  /** Returns whether an event has only fields that the hub lacked when their commit arrived. */
  private static boolean isLate(JsonNode event) {
    JsonNode fields = event.get("fields");
    return !fields.isEmpty()
        && IntStream.range(0, fields.size()).allMatch(i -> Type.isAdded(fields.get(i).asText()));
  }

  private static FeedSink sink(Consumer<JsonNode> consumer) {
    return new FeedSink() {
      @Override
      public void accept(long seq, JsonWriter json) {
        try {
          consumer.accept(JSON.readTree(json.toBytes()));
        } catch (IOException invalid) {
          throw new UncheckedIOException(invalid);
        }
      }

      @Override
      public boolean isFull() {
        return false;
      }
    };
  }

  @Override
  public void judge(Verdict verdict) {
    if (world.setup.hasLake) {
      return;
    }
    if (position == null || !position.hub.isActive()) {
      verdict.fail("the source has no feed", "%s", position);
      return;
    }
    Member hub = position.hub;
    Set<String> surplus = new TreeSet<>(table.keySet());
    for (Copy copy : hub.copies().values()) {
      if (copy.isDeleted() || !collections().contains(copy.type().name)) {
        continue;
      }
      JsonNode row = table.get(copy.docId().text());
      surplus.remove(copy.docId().text());
      if (row == null || !isEqual(row, copy)) {
        verdict.fail("the events differ from the hub", "%s has %s, the table %s", hub, copy, row);
      }
    }
    world.ledger.old.forEach(docId -> surplus.remove(docId.text()));
    surplus.removeIf(docId -> isEvicted(hub, new DocId(docId)));
    if (!surplus.isEmpty()) {
      verdict.fail("the events differ from the hub", "%s lacks %s", hub, surplus);
    }
  }

  private boolean isEvicted(Member hub, DocId docId) {
    return Evictions.hasEvicted(world, hub, docId)
        && world.setup.isEvictedByHubs(world.ledger.writes(docId).get(0).type());
  }

  private static boolean isEqual(JsonNode row, Copy copy) {
    return copy.values().entrySet().stream()
        .allMatch(field ->
            field.getValue() instanceof Number number
                ? row.path(field.getKey()).asDouble(Double.NaN) == number.doubleValue()
                : row.path(field.getKey()).asText().equals(field.getValue()));
  }
}
