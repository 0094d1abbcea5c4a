package io.defradb.replication.scenario;

import static io.defradb.replication.testing.SiteNotes.create;
import static io.defradb.replication.testing.SiteNotes.head;
import static io.defradb.replication.testing.SiteNotes.texts;
import static io.defradb.replication.testing.SiteNotes.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.ReadListener;
import io.defradb.db.Transaction;
import io.defradb.db.json.JsonDocuments;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.service.ReplicationSettings.Topics;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SiteNotes;
import io.defradb.replication.testing.TestSharing;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the automatic subscriptions of a device, and subscriptions to new changes only. */
class UsedDocumentsTest {
  private final SiteNotes notes = new SiteNotes();
  private final TestSharing hubRights = new TestSharing();
  private final TestSharing deviceRights = new TestSharing();
  private final SimulatedNode hub = notes.start("hub", hubRights);
  private final SimulatedNode device = notes.start("device", deviceRights);

  UsedDocumentsTest() {
    hubRights.sendSite(device, "north");
    deviceRights.subscribeUsedAt(hub);
  }

  /** Gives both nodes notes that the device has not used. */
  private List<DocId> share(int count) {
    List<DocId> docIds =
        IntStream.range(0, count).mapToObj(i -> create(hub, "north", "note " + i)).toList();
    for (DocId docId : docIds) {
      Cid head = head(hub, docId);
      try (Transaction transaction =
          device.replica().database().begin(new Origin.Remote(hub.id().toString()))) {
        transaction
            .merger()
            .merge(
                transaction.catalog().requireByName("Note"),
                head,
                hub.replica().below(head),
                10,
                AcceptedHistory.RECOVERED);
        transaction.commit();
      }
    }
    return docIds;
  }

  private void read(List<DocId> docIds) {
    try (Transaction transaction = device.replica().database().begin(true)) {
      var documents =
          new JsonDocuments(
              transaction, Principal.ANONYMOUS, transaction.catalog().requireByName("Note"));
      docIds.forEach(docId -> documents.get(docId.text(), false));
    }
  }

  @Test
  void givenAnOutdatedNote_whenItIsRead_thenItAloneIsUpdatedNowAndByAnotherDeviceLater() {
    List<DocId> docIds = share(2);
    docIds.forEach(docId -> update(hub, docId, "north", "missed"));
    notes.run(3);
    notes.connect(device, hub);

    read(docIds.subList(0, 1));
    notes.run(1);
    assertThat(texts(device)).containsExactlyInAnyOrder("missed", "note 1");

    SimulatedNode other = notes.start("other", new TestSharing());
    notes.hosts.network().part("other", "device");
    notes.connect(other, hub);
    other.replication().sync("Note", List.of(docIds.get(0).text()), Duration.ofSeconds(5));
    other.replication().setReplicator(hub.asTarget(false));
    notes.run(2);
    update(other, docIds.get(0), "north", "live");
    notes.run(1);
    assertThat(texts(device)).containsExactlyInAnyOrder("live", "note 1");
  }

  @Test
  void
      givenReadAndWrittenNotes_whenTheyChangeWhileTheDeviceIsDown_thenTheChangesArriveAfterItsStart() {
    DocId read = share(2).get(0);
    device.replication().setReplicator(hub.asTarget(false));
    read(List.of(read));
    DocId written = create(device, "north", "written");
    notes.run(5);
    device.kill();

    update(hub, read, "north", "first");
    update(hub, written, "north", "second");
    notes.run(5);
    device.start();
    notes.connect(device, hub);

    assertThat(texts(device)).containsExactlyInAnyOrder("first", "second", "note 1");
  }

  @Test
  void givenTheLimit_whenAnotherNoteIsReadAndAllAreScanned_thenOnlyTheLeastRecentlyUsedOneLeaves() {
    device.kill();
    device.setTopics(new Topics("", 2, false));
    device.start();
    List<DocId> docIds = share(ReadListener.DOCUMENTS_MAX + 1);
    notes.run(3);
    notes.connect(device, hub);
    for (int i : new int[] {7, 8, 7, 9}) {
      read(List.of(docIds.get(i)));
      notes.run(1);
    }

    int before = notes.countSentBytes(device);
    read(docIds);
    notes.run(1);
    assertThat(notes.countSentBytes(device) - before).isLessThan(100);

    IntStream.range(0, 12).forEach(i -> update(hub, docIds.get(i), "north", "changed " + i));
    notes.run(2);
    assertThat(texts(device))
        .filteredOn(text -> text.startsWith("changed"))
        .containsExactlyInAnyOrder("changed 7", "changed 9");
  }

  @Test
  void givenANeighbourOfAnotherSite_whenANoteIsUsed_thenItsIdIsNotSentThere() {
    SimulatedNode neighbour = notes.start("neighbour", new TestSharing());
    notes.hosts.network().part("hub", "device");
    deviceRights.sendSite(neighbour, "south");
    notes.connect(device, neighbour);

    DocId north = create(device, "north", "hidden");
    DocId south = create(device, "south", "named");
    notes.run(40);

    assertThat(notes.hasSent(device, north.text())).isFalse();
    assertThat(notes.hasSent(device, south.text())).isTrue();
  }

  @Test
  void givenASubscriptionToNewChanges_whenTheNodeRestarts_thenItStillFetchesNoExistingNote() {
    SimulatedNode writer = notes.start("writer", SiteNotes.OPEN);
    SimulatedNode reader = notes.start("reader", SiteNotes.OPEN);
    create(writer, "north", "old");
    notes.run(3);
    reader.replication().collections().addNewOnly(List.of("Note"));
    reader.kill();
    reader.start();
    notes.connect(reader, writer);

    create(writer, "north", "new");
    notes.run(130);
    assertThat(texts(reader)).containsExactly("new");
    assertThat(reader.replication().collections().names()).containsExactly("Note");

    reader.replication().collections().add(List.of("Note"));
    notes.run(70);
    assertThat(texts(reader)).containsExactlyInAnyOrder("new", "old");
  }
}
