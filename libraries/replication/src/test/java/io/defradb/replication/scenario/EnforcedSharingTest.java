package io.defradb.replication.scenario;

import static io.defradb.replication.testing.SiteNotes.create;
import static io.defradb.replication.testing.SiteNotes.head;
import static io.defradb.replication.testing.SiteNotes.texts;
import static io.defradb.replication.testing.SiteNotes.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.testing.PeerWay;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import io.defradb.replication.testing.SiteNotes;
import io.defradb.replication.testing.TestSharing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what an admitted peer with limited rights can read and write. The peer enforces nothing.
 */
@Tag("slow")
class EnforcedSharingTest {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final SiteNotes notes = new SiteNotes();
  private final TestSharing rights = new TestSharing();
  private final SimulatedNode hub = notes.start("hub", rights);

  private SimulatedNode peer(String name) {
    return notes.start(name, SiteNotes.OPEN);
  }

  static Stream<Arguments> ways() {
    return Stream.of(PeerWay.values())
        .flatMap(way -> Stream.of(Arguments.of(way, false), Arguments.of(way, true)))
        .filter(next -> !(next.get()[0] == PeerWay.HEAD_EXCHANGE && next.get()[1].equals(true)));
  }

  @ParameterizedTest
  @MethodSource("ways")
  void givenPeersOfTwoSites_whenBothTryToGetANote_thenOnlyThatOfItsSiteDoes(
      PeerWay way, boolean isPlain) {
    SimulatedNode north =
        notes.start("north", SiteNotes.OPEN, SiteNotes.SDL, isPlain, Proof.SIGNED);
    SimulatedNode south =
        notes.start("south", SiteNotes.OPEN, SiteNotes.SDL, isPlain, Proof.SIGNED);
    notes.hosts.network().part("north", "south");
    rights.sendSite(north, "north");
    rights.sendSite(south, "south");
    var encryption = new EncryptionChoice(way == PeerWay.KEY_EXCHANGE, Set.of());
    DocId docId = hub.replica().create("Note", SiteNotes.json("north", "first"), encryption);

    tryToGet(way, south, docId, "secret");
    assertThat(south.replica().raw(head(hub, docId))).isNull();
    assertThat(notes.hasSent(hub, "secret")).isFalse();
    assertThat(notes.hasSent(hub, docId.text())).isFalse();
    assertThat(notes.hosts.await(south.providers().providers(head(hub, docId), 1))).isEmpty();

    tryToGet(way, north, docId, "shared");
    assertThat(texts(north)).containsExactly("shared");
    assertThat(texts(south)).isEmpty();
  }

  private void tryToGet(PeerWay way, SimulatedNode peer, DocId docId, String text) {
    way.prepare(peer);
    notes.connect(peer, hub);
    update(hub, docId, "north", text);
    notes.run(5);
    way.deliver(hub, peer, docId);
    notes.run(70);
  }

  @ParameterizedTest
  @MethodSource("ways")
  void givenAPeerThatMayNotWrite_whenItsNoteComes_thenNothingIsStored(
      PeerWay way, boolean isPlain) {
    SimulatedNode peer = notes.start("peer", SiteNotes.OPEN, SiteNotes.SDL, isPlain, Proof.SIGNED);
    if (way == PeerWay.KEY_EXCHANGE || isPlain) {
      rights.rejectSigner(peer.did());
    } else {
      rights.receiveNothing(peer);
    }
    way.prepare(hub);
    notes.connect(peer, hub);
    var encryption = new EncryptionChoice(way == PeerWay.KEY_EXCHANGE, Set.of());
    DocId docId = peer.replica().create("Note", SiteNotes.json("north", "forged"), encryption);
    notes.run(5);

    way.deliver(peer, hub, docId);
    notes.run(70);

    assertThat(hub.refusedCommits()).isPositive();
    assertThat(hub.replica().raw(head(peer, docId))).isNull();
    assertThat(hub.pendingCommits()).isEmpty();
  }

  @Test
  void givenARejectedAncestor_whenPushed_thenOthersPassAndItFollowsOnceItsSignerIsAdmitted() {
    SimulatedNode revoked = peer("revoked");
    SimulatedNode neighbour = peer("neighbour");
    rights.rejectSigner(revoked.did());
    DocId docId = create(revoked, "north", "forged");
    neighbour
        .replica()
        .merge("Note", head(revoked, docId), revoked.replica().below(head(revoked, docId)));
    update(neighbour, docId, "north", "covered");
    create(neighbour, "north", "honest");

    neighbour.replication().setReplicator(hub.asTarget(false));
    notes.run(30);

    assertThat(texts(hub)).containsExactly("honest");
    assertThat(neighbour.isCaughtUp()).isFalse();
    assertThat(neighbour.replication().status().get(0).problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.cause()).isEqualTo(Notice.NOT_AUTHORIZED);
          assertThat(problem.text()).contains(revoked.did(), docId.text());
        });

    rights.admitAll();
    notes.run(30);
    assertThat(texts(hub)).containsExactlyInAnyOrder("honest", "covered");
    assertThat(neighbour.isCaughtUp()).isTrue();
    assertThat(neighbour.replication().status().get(0).problems()).isEmpty();
  }

  @Test
  void
      givenOnlySignedCommitsAreAdmitted_whenASignatureIsStrippedOrBorrowed_thenTheCommitIsRejected() {
    SimulatedNode peer = peer("peer");
    rights.rejectSigner("");
    rights.rejectSigner(peer.did());
    DocId docId = create(peer, "north", "forged");
    Cid borrowed = signature(hub, head(hub, create(hub, "north", "own")));
    Block commit = BlockCodec.decode(peer.replica().raw(head(peer, docId)).toArray());
    notes.connect(peer, hub);

    assertThat(push(peer, docId, commit, null)).contains("is not signed");
    assertThat(push(peer, docId, commit, borrowed)).contains("signature");
    assertThat(texts(hub)).containsExactly("own");
  }

  private static Cid signature(SimulatedNode node, Cid commit) {
    return Objects.requireNonNull(
        BlockCodec.decode(node.replica().raw(commit).toArray()).signature());
  }

  /** Pushes a commit with another signature, and returns the error. */
  private String push(SimulatedNode peer, DocId docId, Block commit, @Nullable Cid signature) {
    byte[] changed =
        BlockCodec.encode(
            new Block(commit.delta(), commit.heads(), commit.links(), null, signature));
    var log =
        new PushLog(
            docId,
            BlockCodec.cid(changed),
            peer.replica().collectionId("Note"),
            peer.id(),
            Bytes.wrap(changed));
    return notes.hosts.await(
        new PushLogSender(new RpcClient(peer.host()))
            .send(hub.id(), log, LIMIT)
            .handle((problems, failure) -> failure == null ? "" : failure.getMessage()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"site\":{\"_eq\":\"north\"}}",
        "{\"stars\":{\"_lt\":5}}",
        "{\"site\":{\"_ne\":\"south\"}}"
      })
  void givenANoteThatHasLeftTheFilter_whenThePeerRequestsIt_thenItGetsNoLaterChange(String filter) {
    SimulatedNode peer = peer("peer");
    rights.send(peer, filter);
    DocId docId =
        hub.replica().create("Note", "{\"site\":\"north\",\"stars\":1}", EncryptionChoice.NONE);
    hub.replica().update("Note", docId, "{\"site\":\"south\",\"stars\":7,\"text\":\"moved\"}");
    Cid moved = head(hub, docId);
    hub.replica().update("Note", docId, "{\"site\":\"south\",\"stars\":1,\"text\":\"secret\"}");
    DocId other =
        hub.replica().create("Note", "{\"site\":\"south\",\"stars\":6}", EncryptionChoice.NONE);
    hub.replica().update("Note", other, "{\"site\":\"south\",\"stars\":1,\"text\":\"secret\"}");
    var client = new PullClient(notes.hosts.await(peer.host().connect(hub.addresses())));
    notes.run(2);

    assertThat(
            notes
                .hosts
                .await(client.heads(hub.replica().collectionId("Note"), List.of(docId, other)))
                .offered())
        .containsExactly(new ChainHeads(docId, List.of(moved)));
    for (PeerWay way : PeerWay.values()) {
      way.deliver(hub, peer, docId);
    }
    fetch(peer, docId, head(hub, docId));
    notes.run(70);

    assertThat(texts(peer)).containsExactly("moved");
    assertThat(notes.hasSent(hub, "secret")).isFalse();
  }

  private void fetch(SimulatedNode peer, DocId docId, Cid head) {
    var document = new DocumentHeads(docId.text(), List.of(head.toString()), List.of());
    peer.replication()
        .fetch(hub.asTarget(false).peer(), "Note", List.of(document), Principal.ANONYMOUS);
    notes.run(15);
  }

  @Test
  void givenAPullingPeer_whenNotesChangeOutsideItsFilter_thenOnlyTheDepartureIsListed() {
    SimulatedNode peer = peer("peer");
    rights.sendSite(peer, "north");
    DocId leaving = create(hub, "north", "first");
    DocId foreign = create(hub, "south", "first");
    var client = new PullClient(notes.hosts.await(peer.host().connect(hub.addresses())));
    Bytes position = changes(client, Bytes.EMPTY).position();

    update(hub, leaving, "east", "moved");
    Cid moved = head(hub, leaving);
    update(hub, leaving, "west", "secret");
    update(hub, foreign, "west", "secret");
    hub.replica().delete("Note", foreign);
    PullPage page = changes(client, position);
    hub.replica().delete("Note", leaving);

    assertThat(page.parts().get(0).matching()).isEmpty();
    assertThat(page.parts().get(0).others())
        .containsExactly(new ChainHeads(leaving, List.of(moved)));
    assertThat(changes(client, page.position()).isIdle()).isTrue();
  }

  private PullPage changes(PullClient client, Bytes position) {
    var all = new PullRequest.Selection(hub.replica().collectionId("Note"), Sharing.UNFILTERED);
    return notes.hosts.await(
        client.changes(new PullRequest.Changes(List.of(all), position, Duration.ZERO)));
  }

  @Test
  void givenAPeerThatMayNotRead_whenItHasLostItsStore_thenItGetsBackOnlyItsOwnCommits() {
    SimulatedNode device = peer("device");
    rights.sendNothing(device);
    DocId pushed = create(device, "north", "pushed");
    device.replication().setReplicator(hub.asTarget(false));
    notes.run(5);
    DocId relayed = create(device, "north", "relayed");
    Cid signed = head(device, relayed);
    hub.replica().merge("Note", signed, device.replica().below(signed));
    device.kill();
    update(hub, pushed, "north", "secret");

    SimulatedNode wiped = peer("wiped");
    wiped.kill();
    wiped.useKeyOf(device);
    wiped.useIdentityOf(device);
    wiped.start();
    wiped.replication().setReplicator(hub.asTarget(false));
    fetch(wiped, relayed, signed);
    fetch(wiped, pushed, head(hub, pushed));

    assertThat(texts(wiped)).containsExactlyInAnyOrder("pushed", "relayed");
    assertThat(notes.hasSent(hub, "secret")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAFilteredReplicator_whenItsHubHasLostEverything_thenTheComparisonRestoresTheFlow(
      boolean mayRead) {
    var own = new TestSharing();
    SimulatedNode device = notes.start("device", own);
    own.sendSite(hub, "north");
    if (mayRead) {
      rights.sendSite(device, "north");
    } else {
      rights.sendNothing(device);
    }
    create(device, "north", "up");
    create(device, "south", "local");
    PeerInfo target = hub.asTarget(false).peer();
    device
        .replication()
        .setReplicator(
            new ReplicatorTarget(
                target,
                List.of("Note"),
                List.of(),
                false,
                Map.of("Note", "{\"text\":{\"_ne\":\"draft\"}}")));
    create(device, "north", "draft");
    notes.run(5);
    hub.kill();

    SimulatedNode empty = notes.start("empty", rights);
    empty.kill();
    empty.useKeyOf(hub);
    empty.start();
    create(empty, "south", "secret");
    notes.connect(device, empty);
    notes.run(5);

    assertThat(texts(empty)).containsExactlyInAnyOrder("up", "secret");
    assertThat(texts(device)).doesNotContain("secret");
  }

  @Test
  void givenAReplicatorThatWithholds_whenThePeerGainsTheRight_thenItGetsTheOlderNotes() {
    SimulatedNode peer = notes.start("peer", SiteNotes.OPEN, SiteNotes.SDL, true, Proof.SIGNED);
    rights.sendNothing(peer);
    create(hub, "north", "old");
    hub.replication().setReplicator(peer.asTarget(false));
    notes.run(5);
    assertThat(texts(peer)).isEmpty();
    assertThat(hub.replication().status().get(0).toString()).contains("the peer may not read it");

    rights.sendSite(peer, "north");
    notes.run(40);

    assertThat(texts(peer)).containsExactly("old");
  }

  @Test
  void givenRightsThatBeginWhileRunning_whenOthersGossip_thenOnlyPermittedNotesArePassedOn() {
    rights.setEnforced(false);
    SimulatedNode writer = peer("writer");
    SimulatedNode reader = peer("reader");
    notes.hosts.network().part("writer", "reader");
    rights.sendSite(reader, "north");
    for (SimulatedNode node : List.of(hub, reader)) {
      node.replication().collections().add(List.of("Note"));
    }
    notes.connect(writer, hub);
    notes.connect(reader, hub);
    create(writer, "south", "before");
    notes.run(2);

    rights.setEnforced(true);
    create(writer, "south", "secret");
    create(writer, "north", "shared");
    notes.run(2);

    assertThat(texts(hub)).hasSize(3);
    assertThat(texts(reader)).containsExactlyInAnyOrder("before", "shared");
    assertThat(notes.hasSent(hub, "secret")).isFalse();
  }

  @Test
  void givenABranchableCollection_whenAFilteredPeerRequestsItsCommit_thenItIsWithheld() {
    String sdl = "type Note @branchable { site: String, text: String }";
    SimulatedNode home = notes.start("home", rights, sdl, false, Proof.SIGNED);
    SimulatedNode peer = notes.start("peer", SiteNotes.OPEN, sdl, false, Proof.SIGNED);
    rights.sendSite(peer, "north");
    peer.replication().collections().add(List.of("Note"));
    notes.connect(peer, home);
    home.replication().setReplicator(peer.asTarget(false));
    create(home, "south", "secret");
    create(home, "north", "shared");
    Cid chain;
    try (Transaction transaction = home.replica().database().begin(true)) {
      chain =
          transaction.commits().collectionHeads(transaction.catalog().requireByName("Note")).get(0);
    }

    var requested = new DocumentHeads("", List.of(chain.toString()), List.of());
    peer.replication()
        .fetch(home.asTarget(false).peer(), "Note", List.of(requested), Principal.ANONYMOUS);
    notes.run(70);

    assertThat(texts(peer)).containsExactly("shared");
    assertThat(peer.replica().raw(chain)).isNull();
  }

  @Test
  void givenAPeerWithTheEncryptedCommits_whenItRequestsTheKey_thenItGetsItOnlyWithinItsFilter() {
    SimulatedNode peer = peer("peer");
    rights.sendSite(peer, "south");
    var encrypted = new EncryptionChoice(true, Set.of());
    DocId docId = hub.replica().create("Note", SiteNotes.json("north", "secret"), encrypted);
    try (Transaction transaction = peer.replica().database().begin(false)) {
      hub.replica().below(head(hub, docId)).forEach(transaction.merger()::keep);
      transaction.commit();
    }
    fetch(peer, docId, head(hub, docId));
    assertThat(texts(peer)).isEmpty();

    rights.sendSite(peer, "north");
    notes.run(40);

    assertThat(texts(peer)).containsExactly("secret");
  }
}
