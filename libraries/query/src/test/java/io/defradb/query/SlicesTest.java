package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A partition has every document and change that a model assigns to it. {@code -Dslices.seeds} runs
 * more seeds.
 */
@Tag("slow")
class SlicesTest {
  private static final int SITES = 20;

  private final OrderedNode node = new OrderedNode(new OrderLimits(1, 1, 4000, 8));
  private final Map<DocId, Integer> sites = new TreeMap<>();
  private final List<DocId> active = new ArrayList<>();
  private final NavigableMap<Long, Change> changes = new TreeMap<>();
  private final Random random = new Random();
  private int id;

  private record Change(DocId docId, List<Integer> concerned) {}

  @BeforeEach
  void addSchema() {
    node.addSchema("type Note { id: Int @key site: Int n: Int }");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "slices", first = 0, count = 3)
  void givenAnyHistory_whenAPartitionIsRead_thenNothingOfItIsMissing(long seed) {
    random.setSeed(seed * 7919);
    for (int round = 0; round < 30; round++) {
      IntStream.range(0, random.nextInt(40)).forEach(i -> change());
      switch (random.nextInt(10)) {
        case 0 -> node.interruptUpdate(random.nextInt(6));
        case 1 -> node.restart();
        case 2 -> node.expire(LogKeys.IMAGES);
        case 3 -> evict(active.size() / 3);
        case 4 -> {}
        case 5 -> active.stream().findFirst().ifPresent(this::erase);
        default -> node.updateOrders();
      }
      check(random.nextInt(SITES), random.nextLong(node.database().lastSeq() + 1));
    }
  }

  @Test
  void givenSteadyEvictions_thenAPartitionSkipsTheOthersAndTheOrdersStayBounded() {
    List<Long> bytes = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      evict(active.size());
      IntStream.range(0, 100).forEach(i -> create(i / 5));
      check(0, 0);
      node.countRemoved("Note");
      node.updateOrders();
      bytes.add(node.orderBytes());
    }
    assertThat(check(0, 0)).isLessThan(30);
    assertThat(bytes).allMatch(it -> it < bytes.get(0) * 5 / 2);
  }

  @Test
  void givenALongLog_whenADocumentIsErased_thenOnlyItsHistoryIsReadAndNoOrderListsItsValue() {
    create(SITES);
    IntStream.range(0, 4000).forEach(i -> create(1));
    IntStream.range(0, 10)
        .forEach(i -> {
          check(SITES, 0);
          node.updateOrders();
        });
    DocId docId = active.get(0);
    assertThat(check(SITES, 0)).isGreaterThan(check(SITES + 1, 0));

    long frames = erase(docId);

    assertThat(check(SITES, 0)).isEqualTo(check(SITES + 1, 0)).isLessThan(30);
    try (Transaction transaction = node.begin(true);
        LogReader.Records records = transaction.log().records(0);
        LogReader.Entries entries = transaction.log().after(0)) {
      assertThat(entries.stream().filter(it -> docId.equals(it.docId())).map(LogEntry::kind))
          .containsExactly(LogEntry.Kind.ERASURE);
      assertThat(frames)
          .isLessThan(Stream.generate(records::nextFrame).takeWhile(Objects::nonNull).count());
    }
  }

  private long erase(DocId docId) {
    active.remove(docId);
    sites.remove(docId);
    changes.values().removeIf(it -> it.docId.equals(docId));
    return node.erase("Note", docId);
  }

  private void create(int site) {
    node.mutate("create_Note(input: {id: %s site: %s}) {n}".formatted(id++, site));
    DocId docId =
        node.database().read(it -> it.log().entry(it.log().newestSeq()).orElseThrow().docId());
    active.add(docId);
    note(docId, site, false);
  }

  private void change() {
    int site = random.nextInt(SITES);
    if (active.isEmpty() || random.nextBoolean()) {
      create(site);
      return;
    }
    DocId docId = active.get(random.nextInt(active.size()));
    int kind = random.nextInt(3);
    node.mutate(
        kind == 0
            ? "delete_Note(docID: \"" + docId + "\") {n}"
            : "update_Note(docID: \"%s\", input: {n: %s %s}) {n}"
                .formatted(docId, id++, kind == 1 ? "site: " + site : ""));
    active.removeIf(it -> kind == 0 && it.equals(docId));
    note(docId, kind == 1 ? site : sites.get(docId), kind == 0);
  }

  /** A deletion concerns every site that the document has had. */
  private void note(DocId docId, int site, boolean isDeletion) {
    List<Integer> concerned =
        isDeletion
            ? changes.values().stream()
                .filter(it -> it.docId.equals(docId))
                .flatMap(it -> it.concerned.stream())
                .toList()
            : List.of(sites.getOrDefault(docId, site), site);
    changes.put(node.database().lastSeq(), new Change(docId, concerned));
    sites.put(docId, site);
  }

  private void evict(int count) {
    List<DocId> oldest = active.subList(0, count);
    node.remove(removal ->
        oldest.forEach(it ->
            removal.evict(
                removal.transaction().catalog().requireByName("Note"),
                it,
                new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false))));
    oldest.forEach(sites::remove);
    changes.values().removeIf(it -> oldest.contains(it.docId));
    oldest.clear();
  }

  /** Returns the number of documents and entries that were found. */
  private int check(int site, long after) {
    List<Long> seqs = new ArrayList<>();
    List<DocId> docIds = new ArrayList<>();
    try (Transaction transaction = node.begin(true)) {
      CollectionVersion notes = transaction.catalog().requireByName("Note");
      var slice = new Slice.Partition(notes, Map.of("site", List.of(new Value.Int(site))), "");
      try (LogCursor entries = transaction.slices().after(after, List.of(slice))) {
        Stream.generate(entries::next)
            .takeWhile(Objects::nonNull)
            .forEach(it -> seqs.add(it.seq()));
      }
      transaction
          .slices()
          .scanHeads(
              notes, List.of(slice), new DocId(""), null, (docId, heads) -> docIds.add(docId));
      List<Long> woken =
          transaction.slices().changes(after, Long.MAX_VALUE).of(slice).stream()
              .map(LogEntry::seq)
              .toList();
      changes
          .tailMap(after, false)
          .forEach((seq, change) -> {
            if (change.concerned.contains(site)) {
              assertThat(seq).isIn(seqs).isIn(woken);
            }
          });
    }
    assertThat(seqs).isSorted().doesNotHaveDuplicates().allMatch(it -> it > after);
    assertThat(docIds).isSorted().doesNotHaveDuplicates();
    assertThat(sites)
        .allSatisfy((docId, its) -> assertThat(its != site || docIds.contains(docId)).isTrue());
    return seqs.size() + docIds.size();
  }
}
