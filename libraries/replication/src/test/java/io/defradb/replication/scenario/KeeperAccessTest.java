package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.KeeperCalls;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SiteNotes;
import io.defradb.replication.testing.TestSharing;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what peers can learn from a keeper, and which of them can prevent its evictions. */
class KeeperAccessTest {
  private final SiteNotes notes = new SiteNotes();
  private final MemoryNetwork network = notes.hosts.network();

  private SimulatedNode start(String name, String sdl, @Nullable TestSharing sharing) {
    var node =
        new SimulatedNode(
            network,
            name,
            sdl,
            ProtectedNotes.PROTECTION,
            List.of(),
            false,
            SimulatedNode.Proof.SIGNED,
            name.hashCode());
    if (sharing != null) {
      node.setRules(sharing);
    }
    node.useRetention();
    node.start();
    return node;
  }

  private SimulatedNode start(String name) {
    return start(name, SiteNotes.SDL, null);
  }

  private static List<Cid> heads(SimulatedNode node, DocId docId) {
    return List.of(SiteNotes.head(node, docId));
  }

  @Test
  void givenAStranger_whenItClaimsToHaveCutAnOpenNote_thenTheNoteCanStillBeEvicted() {
    SimulatedNode hub = start("hub");
    DocId docId = SiteNotes.create(hub, "north", "a");
    var calls = new KeeperCalls(network, start("stranger"), hub);

    boolean isConfirmed = calls.confirms(docId, List.of(), true);
    calls.confirms(docId, heads(hub, docId), true);

    assertThat(isConfirmed).isFalse();
    assertThat(calls.isPinned(docId)).isFalse();
  }

  @Test
  void givenAHubThatEvicts_whenAStrangerClaimsACut_thenItIsNotConfirmedAndTheNoteIsEvicted() {
    SimulatedNode hub = start("hub");
    hub.retention().set("Note", RetentionNodes.afterKafka(Duration.ofSeconds(30), 0, 0));
    DocId docId = SiteNotes.create(hub, "north", "a");

    boolean isConfirmed =
        new KeeperCalls(network, start("stranger"), hub).confirms(docId, heads(hub, docId), true);
    RetentionNodes.deliver(hub, "Note");
    notes.run(120);

    assertThat(SiteNotes.texts(hub)).isEmpty();
    assertThat(isConfirmed).isFalse();
  }

  @Test
  void givenANodeThatHasPushedANote_whenItClaimsACut_thenOnlyRealHeadsMakeTheKeeperKeepIt() {
    SimulatedNode hub = start("hub");
    SimulatedNode edge = start("edge");
    DocId docId = SiteNotes.create(edge, "north", "a");
    DocId other = SiteNotes.create(edge, "north", "b");
    edge.replication().setReplicator(hub.asTarget(false));
    notes.run(5);
    SiteNotes.update(hub, docId, "north", "changed on the hub");
    var calls = new KeeperCalls(network, edge, hub);

    assertThat(calls.confirms(docId, heads(hub, other), true)).isFalse();
    assertThat(calls.isPinned(docId)).isFalse();
    assertThat(calls.confirms(docId, heads(hub, docId), true)).isTrue();
    assertThat(calls.isPinned(docId)).isTrue();
  }

  @Test
  void givenTheTargetOfTheKeepersReplicator_whenItClaimsACut_thenTheKeeperKeepsTheNote() {
    SimulatedNode hub = start("hub");
    SimulatedNode edge = start("edge");
    DocId docId = SiteNotes.create(hub, "north", "a");
    hub.replication().setReplicator(edge.asTarget(false));
    notes.run(5);
    var calls = new KeeperCalls(network, edge, hub);

    assertThat(calls.confirms(docId, heads(edge, docId), true)).isTrue();
    assertThat(calls.isPinned(docId)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"north", "south"})
  void givenADeviceWithAFilter_whenItAsksAboutANote_thenItLearnsAndPinsOnlyItsOwnSite(String site) {
    var sharing = new TestSharing();
    SimulatedNode hub = start("hub", SiteNotes.SDL, sharing);
    SimulatedNode device = start("device");
    sharing.sendSite(device, "north");
    sharing.receiveNothing(device);
    DocId docId = SiteNotes.create(hub, site, "a");
    Cid head = SiteNotes.head(hub, docId);
    var calls = new KeeperCalls(network, device, hub);

    assertThat(
            List.of(
                calls.confirms(docId, List.of(head), true),
                calls.isPinned(docId),
                calls.showsAge(head),
                calls.showsHeight(docId, head)))
        .containsOnly(site.equals("north"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAProtectedNote_whenAPeerAsksAboutIt_thenOnlyAReaderLearnsThatItIsStored(
      boolean isReader) {
    SimulatedNode hub = start("hub", ProtectedNotes.SDL, null);
    SimulatedNode peer = start("peer", ProtectedNotes.SDL, null);
    DocId docId =
        hub.replica()
            .create(ProtectedNotes.OWNER, "Note", PeerPair.text("a"), EncryptionChoice.NONE);
    if (isReader) {
      hub.replica()
          .relate(
              ProtectedNotes.OWNER,
              "Note",
              new DocumentAccess.Relationship(docId.text(), "reader", peer.did()));
    }
    Cid head = SiteNotes.head(hub, docId);
    var calls = new KeeperCalls(network, peer, hub);

    assertThat(
            List.of(
                calls.confirms(docId, List.of(head), false),
                calls.showsAge(head),
                calls.showsHeight(docId, head)))
        .containsOnly(isReader);
  }
}
