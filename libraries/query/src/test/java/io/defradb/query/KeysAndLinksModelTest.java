package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random queries by keys and links return what scans return, across updates, deletes, merges,
 * evictions, hidden documents, open transactions and interrupted work. {@code -Dkeys.seeds=200}
 * runs more seeds.
 */
@Tag("slow")
class KeysAndLinksModelTest {
  private static final String SDL =
      """
      type Lot @policy { no: Int @key  kind: Int %s  readings: [Reading] }
      type Reading @policy @key(fields: %s) %s { zone: Int  meter: String  at: Int  n: Int  x: Float  lot: Lot }
      """;

  private static final List<String> KEYS =
      List.of(
          "[\"meter\", \"at\"]", "[\"lot\", \"at\", \"meter\"]", "[\"zone\", \"meter\", \"at\"]");

  private final OrderedNode node = new OrderedNode(new OrderLimits(1, 8, 30_000, 32));
  private final OrderedNode peer = new OrderedNode(OrderLimits.DEFAULT);
  private final Random random = new Random();
  private final List<String> lots = new ArrayList<>();
  private final List<String> readings = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private boolean isLinkInKey;

  @AfterEach
  void close() {
    node.close();
    peer.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "keys", first = 0, count = 3)
  void givenAnyHistory_whenQueried_thenTheResultsAreThoseOfScans(long seed) {
    random.setSeed(seed * 7919);
    isLinkInKey = seed % 3 == 1;
    String sdl =
        SDL.formatted(
            any("", "@index"),
            KEYS.get((int) (seed % 3)),
            any(
                "",
                "",
                "@index(includes: [{field: \"lot\"}, {field: \"n\"}])",
                "@index(includes: [{field: \"n\"}])",
                "@index(includes: [{field: \"meter\"}])"));
    node.addSchema(sdl);
    peer.addSchema(sdl);
    node.write(transaction -> {
      for (int no = 0; no < 90; no++) {
        lots.add(
            docId(
                node.run(
                    "mutation {create_Lot(input: {no: %s kind: %s}) {_docID}}"
                        .formatted(no, no % 7),
                    transaction,
                    principal())));
      }
      IntStream.range(0, 600).forEach(i -> create(node, transaction, principal()));
    });
    for (int round = 0; round < 6; round++) {
      try (Transaction old = node.begin(true)) {
        node.write(transaction -> {
          change(transaction);
          query(transaction);
        });
        disturb();
        query(old);
      }
      try (Transaction now = node.begin(true)) {
        query(now);
      }
      if (random.nextInt(3) == 0) {
        node.restart();
      }
    }
  }

  private void disturb() {
    switch (random.nextInt(4)) {
      case 0 -> node.interruptUpdate(random.nextInt(6));
      case 1 ->
          node.remove(removal -> {
            for (int i = 0; i < 30; i++) {
              removal.evict(
                  removal.transaction().catalog().requireByName("Reading"),
                  new DocId(readings.remove(random.nextInt(readings.size())).replace("\"", "")),
                  new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false));
            }
          });
      case 2 -> merge();
      default -> node.updateOrders();
    }
  }

  private void merge() {
    long since = peer.database().lastSeq();
    peer.write(transaction ->
        IntStream.range(0, 20).forEach(i -> create(peer, transaction, Principal.ANONYMOUS)));
    try (Transaction source = peer.begin(true);
        LogReader.Entries log = source.log().after(since)) {
      log.stream()
          .forEach(entry -> {
            Map<Cid, Bytes> blocks = new HashMap<>();
            collect(source, entry.cid(), blocks);
            node.write(it ->
                assertThat(
                        it.merger()
                            .merge(
                                it.catalog().requireByName("Reading"),
                                entry.cid(),
                                blocks,
                                10,
                                AcceptedHistory.RECOVERED))
                    .isInstanceOf(MergeOutcome.Applied.class));
          });
    }
  }

  private static void collect(Transaction source, Cid cid, Map<Cid, Bytes> blocks) {
    Bytes raw = source.commits().raw(cid);
    blocks.put(cid, raw);
    source.merger().decode(cid, raw).links().forEach(link -> collect(source, link.cid(), blocks));
  }

  private void create(OrderedNode on, Transaction transaction, Principal principal) {
    String key = "meter: " + value("meter") + " at: " + value("at");
    if (keys.add(key)) {
      String lot = isLinkInKey || random.nextInt(20) > 0 ? value("lot_id") : "null";
      readings.add(
          docId(
              on.run(
                  "mutation {create_Reading(input: {%s zone: %s n: %s x: %s lot: %s}) {_docID}}"
                      .formatted(key, random.nextInt(2), value("n"), value("x"), lot),
                  transaction,
                  principal)));
    }
  }

  private static String docId(String response) {
    return response.replaceAll(".*(\"bae.*\").*", "$1");
  }

  private void change(Transaction transaction) {
    for (int i = random.nextInt(30); i > 0; i--) {
      create(node, transaction, principal());
      String field = isLinkInKey ? "n" : any("n", "lot_id");
      String change =
          any(
              "delete_Reading(docID: %s)".formatted(value("_docID")),
              "update_Reading(docID: %s, input: {%s: %s})"
                  .formatted(value("_docID"), field, value(field)));
      node.run("mutation {" + change + " {n}}", transaction, OrderedNode.ANN);
    }
  }

  private void query(Transaction transaction) {
    for (int i = 0; i < 12; i++) {
      String key = any("meter", "lot_id", "zone");
      String fields =
          switch (random.nextInt(9)) {
            case 0 ->
                "_sum(Reading: {field: x filter: %1$s}) _max(Reading: {field: at filter: %1$s})"
                    .formatted(filter(2));
            case 1 ->
                "Lot(filter: {no: {_lt: 4}}) {readings(%s) {_docID} _min(readings: {field: %s}) _avg(readings: {field: x filter: %s})}"
                    .formatted(arguments(), any("at", "n"), filter(0));
            case 5 ->
                "Lot {_count(readings: {filter: %s}) _sum(readings: {field: x})}"
                    .formatted(filter(1));
            case 2 -> "Lot(filter: {readings: %s} limit: %s) {no}".formatted(filter(1), any(0, 3));
            case 6 ->
                "Lot(filter: {no: {_lt: 4}}) {readings(groupBy: [zone] filter: %s) {zone _max(_group: {field: at})}}"
                    .formatted(any("{}", filter(0)));
            case 3, 4 ->
                "Reading(groupBy: [%s] %s %s) {%1$s %s}"
                    .formatted(
                        key,
                        any("", "filter: " + filter(1)),
                        any(
                            "",
                            "",
                            "order: {" + key + ": DESC}",
                            "order: {n: ASC}",
                            "order: {%s: %s} limit: 2".formatted(key, any("ASC", "DESC")),
                            "order: {%s: %s} limit: 1 offset: %s"
                                .formatted(key, any("ASC", "DESC"), any(0, 2))),
                        any(
                            "",
                            "_min(_group: {field: at})",
                            "_count(_group: {}) _sum(_group: {field: " + any("n", "x") + "})",
                            "_group(order: {at: DESC} limit: 1) {_docID}",
                            "_group(" + arguments() + ") {_docID}"));
            default -> "Reading(" + arguments() + ") {_docID}";
          };
      node.check("{" + fields + "}", transaction, principal());
    }
  }

  private String arguments() {
    String order =
        any(
                "",
                "{at: %s}",
                "{at: %s}",
                "{n: %s}",
                "{meter: %s} {at: %s}",
                "{lot_id: %s} {at: %s}",
                "{_docID: %s}")
            .replaceFirst("%s", any("ASC", "DESC"))
            .replace("%s", any("ASC", "DESC"));
    return "filter: %s order: [%s] limit: %s offset: %s"
        .formatted(
            any("{}", filter(1), filter(2)),
            order,
            any("null", "null", "0", "1", "1", "7", "7"),
            any(0, 0, 2));
  }

  private String filter(int depth) {
    if (depth > 0 && random.nextInt(3) > 0) {
      return "{%s: [%s %s]}"
          .formatted(any("_and", "_and", "_or"), filter(depth - 1), filter(depth - 1));
    }
    if (random.nextInt(12) == 0) {
      return "{meter: {_like: %s}}"
          .formatted(value("meter").replaceFirst(any("\"$", ".\"$"), "%\""));
    }
    String condition =
        random.nextInt(5) == 0
            ? "{lot: " + comparison(any("no", "kind")) + "}"
            : comparison(any("meter", "meter", "at", "at", "lot_id", "lot_id", "n", "_docID"));
    return random.nextInt(15) == 0 ? "{_not: " + condition + "}" : condition;
  }

  private String comparison(String field) {
    String operator = any("_eq", "_eq", "_in", "_in", "_gt", "_le", "_ne");
    boolean allowsNull =
        operator.equals("_in")
            ? !Set.of("_docID", "lot_id").contains(field)
            : Set.of("_eq", "_ne").contains(operator);
    Supplier<String> operand = () -> allowsNull && random.nextInt(25) == 0 ? "null" : value(field);
    return "{%s: {%s: %s}}"
        .formatted(
            field,
            operator,
            operator.equals("_in")
                ? Stream.generate(operand).limit(any(0, 1, 2, 2, 3, 5)).toList()
                : operand.get());
  }

  private String value(String field) {
    return switch (field) {
      case "_docID" -> readings.get(random.nextInt(readings.size()));
      case "lot_id" -> lots.get(random.nextInt(isLinkInKey ? 6 : any(3, lots.size())));
      case "meter" ->
          "\"" + "m".repeat(isLinkInKey ? 130 : 1) + random.nextInt(any(5, 5, 5, 8)) + "\"";
      case "at" -> String.valueOf(random.nextInt(300));
      case "x" -> any("null", String.valueOf(random.nextInt(1000) / 10.0));
      default -> String.valueOf(random.nextInt(12));
    };
  }

  private Principal principal() {
    return any(OrderedNode.ANN, Principal.ANONYMOUS, Principal.ANONYMOUS);
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
