package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Counts the bytes of a check of {@code -Dcheck.documents} equal documents in a filtered flow, of
 * which the device has evicted half. To save the time of writing and replicating them, the test
 * copies the stored record of one document to further DocIDs. A check of equal documents reads
 * nothing else.
 */
class FleetCheckSizeTest {
  private static final int DOCUMENTS = Integer.getInteger("check.documents", 10_000);
  private static final int PAGE = 1_000;
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Note { site: String }"
      flows: [{collection: Note, direction: both, filter: 'site = ${label.site}'}]
      retention: [{collection: Note, evictAfter: 365d}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final Random random = new Random(1);

  @Test
  void givenManyEqualDocumentsWithAFilterAndEvictions_whenChecked_thenAFewMessagesSuffice() {
    SimulatedMember device = fleet.join("north", "", Map.of("site", "north"));
    DocId inside = device.replica().create("Note", "{\"site\":\"north\"}", EncryptionChoice.NONE);
    DocId outside =
        fleet.hub.replica().create("Note", "{\"site\":\"south\"}", EncryptionChoice.NONE);
    fleet.run(Duration.ofSeconds(3));
    for (int page = 0; page < DOCUMENTS / PAGE; page++) {
      List<DocId> docIds = docIds(PAGE);
      copy(fleet.hub, inside, docIds);
      copy(fleet.hub, outside, docIds(PAGE / 10));
      copy(device, inside, docIds.subList(0, PAGE / 2));
      mark(device, inside, docIds.subList(PAGE / 2, PAGE));
    }
    long before = device.exchangedBytes();

    CompletableFuture<FleetCheck> check = fleet.hub.fleet().check(FleetCheck.Request.ALL);
    fleet.await("the check has ended", check::isDone);

    long bytes = device.exchangedBytes() - before;
    System.out.println("a check of " + DOCUMENTS + " documents has sent " + bytes + " bytes");
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.EQUAL);
    assertThat(check.join().comparisons().get(0).report().documents()).isEqualTo(DOCUMENTS + 1);
    assertThat(bytes).isLessThan(2_500);
  }

  private List<DocId> docIds(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> DocumentKey.docId(new UUID(random.nextLong(), random.nextLong())))
        .toList();
  }

  private static void copy(SimulatedMember node, DocId original, List<DocId> docIds) {
    String id = node.replica().collectionId("Note");
    int shortId = node.replica().database().read(it -> it.catalog().shortId(id));
    var batch = new WriteBatch();
    try (Snapshot snapshot = node.replica().store().snapshot()) {
      byte[] record = snapshot.get(ColumnFamilies.STATE, DocumentKey.of(shortId, original));
      docIds.forEach(it -> batch.put(ColumnFamilies.STATE, DocumentKey.of(shortId, it), record));
    }
    node.replica().store().write(batch, KeyValueStore.Durability.SYNC);
  }

  private static void mark(SimulatedMember node, DocId original, List<DocId> docIds) {
    try (Transaction transaction = node.replica().database().begin(false)) {
      CollectionVersion notes = transaction.catalog().requireByName("Note");
      CommitReader.Tip tip = transaction.commits().tip(notes, original).orElseThrow();
      var marker =
          new Eviction(Eviction.State.EVICTED, tip.heads(), List.of(), tip.seq(), 1, true, false);
      docIds.forEach(it -> transaction.markers().of(notes.collectionId(), it).put(marker));
      transaction.commit();
    }
  }
}
