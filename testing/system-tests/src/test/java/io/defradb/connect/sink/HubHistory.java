package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.hubs.CollectionScopes;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.hubs.LogComparison;
import io.defradb.connect.hubs.Mark;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * One random history of a sink and a reader on two hubs: records, delayed replication, lost hubs
 * and restarts. The steps are those of the connectors' threads, in an order that the seed decides.
 */
final class HubHistory {
  private static final TopicPartition PARTITION = new TopicPartition("topic", 0);
  private static final int NONE = -1;

  private final HubPair hubs;
  private final Random random;
  private final String name;
  private final List<String> records = new ArrayList<>();
  private final List<HubGroup.PairTask> comparisons = new ArrayList<>();
  private final Map<String, JsonNode> topic = new HashMap<>();
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, Long> counters = new TreeMap<>();
  private int lost = NONE;
  private int written;
  private int read;
  private long readSeq;

  HubHistory(HubPair hubs, long seed) {
    this.hubs = hubs;
    this.random = new Random(seed * 7919);
    this.name = "Seed" + seed;
  }

  /**
   * Runs the history, and checks hubs and events. If {@code isForGood}, a lost hub never returns.
   */
  void run(int steps, boolean isForGood) throws InterruptedException {
    for (int hub = 0; hub < 2; hub++) {
      hubs.hub(hub)
          .client()
          .addSchema(
              "type "
                  + name
                  + " { id: String value: Int count: Int @crdt(type: pncounter) generation: Int }");
      HubPositions.read(hubs.hub(hub), name)
          .move(HubPositions.Move.START, new StoredPosition(PARTITION, "", "", -1, ""));
    }
    restart();
    for (int step = 0; step < steps; step++) {
      switch (random.nextInt(12)) {
        case 0, 1 -> produce();
        case 2, 3, 4 -> write();
        case 5, 6 -> replicate(random.nextInt(2), random.nextInt(4));
        case 7, 8 -> compare();
        case 9 -> read();
        case 10 -> loseOrReturn(isForGood || (lost == NONE && step < steps / 4));
        default -> restart();
      }
    }
    if (lost != NONE && !isForGood) {
      loseOrReturn(false);
    }
    finish();
  }

  private void produce() {
    for (int i = random.nextInt(6); i >= 0; i--) {
      int offset = records.size();
      String key = "k" + random.nextInt(4);
      String target =
          "'collection':'" + name + "','offset':" + offset + ",'key':{'id':'" + key + "'}";
      if (random.nextInt(12) == 0) {
        records.add("{'op':'delete'," + target + "}");
        values.remove(key);
        counters.remove(key);
        continue;
      }
      int value = random.nextInt(4);
      int amount = 1 + random.nextInt(3);
      boolean isCounting = random.nextBoolean();
      records.add(
          "{'op':'upsert',"
              + target
              + ",'document':{'value':"
              + value
              + "}"
              + (isCounting
                  ? ",'recordId':'" + offset + "','increments':{'count':" + amount + "}}"
                  : "}"));
      values.put(key, String.valueOf(value));
      counters.merge(key, isCounting ? amount : 0L, Long::sum);
    }
  }

  private boolean write() throws InterruptedException {
    int from = (int) HubPositions.read(hubs.hub(written), name).offset(PARTITION) + 1;
    List<String> batch =
        records.subList(from, Math.min(records.size(), from + 1 + random.nextInt(6)));
    hubs.post(
        written,
        "/ingest",
        "{'position':{'sink':'"
            + name
            + "','clusterId':'','topic':'topic','topicId':'','partition':0},'operations':"
            + batch
            + "}");
    return !batch.isEmpty();
  }

  private void replicate(int from, int skipped) throws InterruptedException {
    if (lost == NONE) {
      hubs.replicate(from, name, () -> random.nextInt(4) >= skipped);
    }
  }

  private void compare() throws InterruptedException {
    for (HubGroup.PairTask task : comparisons) {
      if (lost == NONE && random.nextBoolean()) {
        task.step();
      }
    }
  }

  private boolean read() throws InterruptedException {
    JsonNode page = hubs.changes(read, name, readSeq, 1 + random.nextInt(20));
    page.path("results")
        .forEach(entry -> topic.put(entry.path("docID").asText(), entry.path("after")));
    readSeq = page.path("lastSeq").asLong();
    return readSeq < page.path("newestSeq").asLong();
  }

  private void loseOrReturn(boolean mustNotReturn) throws InterruptedException {
    if (lost == NONE) {
      lost = random.nextInt(2);
      if (read == lost) {
        read = 1 - lost;
        readSeq =
            Mark.translate(
                hubs.hub(read).marks(hubs.hub(lost).feedId()).getOrDefault(name, List.of()),
                readSeq);
      }
      if (written == lost) {
        begin();
      }
    } else if (!mustNotReturn) {
      boolean hasTakenOver = !HubPositions.read(hubs.hub(lost), name).takeovers().isEmpty();
      lost = NONE;
      if (hasTakenOver) {
        begin();
      }
    }
  }

  private void restart() throws InterruptedException {
    comparisons.clear();
    for (int hub = 0; hub < 2; hub++) {
      comparisons.add(new PositionCopier(hubs.group, hubs.hub(hub), hubs.hub(1 - hub), name));
      comparisons.add(
          new LogComparison(hubs.hub(hub), hubs.hub(1 - hub), new CollectionScopes(List.of(name)))
              ::step);
    }
    begin();
  }

  private void begin() throws InterruptedException {
    List<HubPositions> responding = new ArrayList<>();
    for (int hub : remaining()) {
      responding.add(HubPositions.read(hubs.hub(hub), name));
    }
    HubPositions chosen = HubTakeover.choose(responding);
    responding.remove(chosen);
    HubTakeover.begin(PARTITION, chosen, responding, lost == NONE);
    written = hubs.group.all().indexOf(chosen.hub());
  }

  private List<Integer> remaining() {
    return lost == NONE ? List.of(0, 1) : List.of(1 - lost);
  }

  private void finish() throws InterruptedException {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = write();
    }
    replicate(0, 0);
    replicate(1, 0);
    do {
      hasMore = read();
    } while (hasMore);
    List<String> expected =
        values.keySet().stream()
            .map(key -> key + " " + values.get(key) + " " + counters.get(key))
            .toList();
    for (int hub : remaining()) {
      Map<String, JsonNode> documents = new HashMap<>();
      hubs.hub(hub)
          .client()
          .graphql("{ " + name + " { _docID id value count } }", Map.of())
          .path(name)
          .forEach(row -> documents.put(row.path("_docID").asText(), row));
      assertThat(texts(documents)).as("hub %d of %s", hub, name).isEqualTo(expected);
      if (lost != NONE) {
        topic
            .keySet()
            .retainAll(documents.keySet()); // others may have existed only on the lost hub
      }
      assertThat(texts(topic)).as("events of %s", name).isEqualTo(expected);
    }
  }

  private static List<String> texts(Map<String, JsonNode> documents) {
    return documents.values().stream()
        .filter(JsonNode::isObject)
        .map(row ->
            row.path("id").asText() + " " + row.path("value") + " " + row.path("count").asLong())
        .sorted()
        .toList();
  }
}
