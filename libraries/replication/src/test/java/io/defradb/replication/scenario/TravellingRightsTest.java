package io.defradb.replication.scenario;

import static io.defradb.acp.Principal.ANONYMOUS;
import static io.defradb.acp.Principal.NODE;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.batch.BatchServer;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.protocol.rpc.RpcServer;
import io.defradb.replication.testing.RightsNode;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Owners and relationships replicate with their documents, on a simulated network. */
@Tag("slow")
class TravellingRightsTest {
  private static final Principal ANN = new Principal("did:key:ann");
  private static final Principal BOB = new Principal("did:key:bob");
  private static final Principal EVE = new Principal("did:key:eve");
  private static final String NORTH = "{\"site\":{\"_eq\":\"north\"}}";
  private static final String SOUTH = "{\"site\":{\"_eq\":\"south\"}}";

  /** Less than the pause between periodic checks, so that these cannot be the cause. */
  private static final Duration PROMPTLY = Duration.ofSeconds(1);

  private final Map<PeerId, RightsNode> nodes = new TreeMap<>();
  private final Random random = new Random(1);
  private final MemoryNetwork network = new MemoryNetwork(random);

  private RightsNode device(String name) {
    return new RightsNode(network, nodes, name, random.nextLong()).start();
  }

  private RightsNode hub(String name) {
    RightsNode hub = device(name);
    hub.isHub = true;
    return hub;
  }

  private RightsNode outsider(String name) {
    RightsNode outsider = device(name);
    outsider.isMember = false;
    return outsider;
  }

  /** Lets each node and the next one push to each other. */
  private void link(RightsNode... line) {
    for (int i = 1; i < line.length; i++) {
      line[i - 1].pushTo(line[i], false);
      line[i].pushTo(line[i - 1], false);
    }
    network.schedule().runFor(PROMPTLY);
  }

  private void part(RightsNode one, RightsNode other) {
    network.part(one.name, other.name);
    network.cut(one.name, other.name);
  }

  private void join(RightsNode one, RightsNode other) {
    network.join(one.name, other.name);
    one.connect(other);
  }

  private void promptly(BooleanSupplier condition) {
    assertThat(network.schedule().runUntil(condition, PROMPTLY)).isTrue();
  }

  /** Leaves a copy without an owner on the target, as an earlier release does. */
  private void pushWithoutRights(RightsNode source, RightsNode target, DocId note) {
    source.host().removeHandler(RightsExchange.PROTOCOL);
    source.pushTo(target, false);
    promptly(() -> target.shows(ANONYMOUS, note));
    source.restart();
  }

  private void settle() {
    network.schedule().runFor(Duration.ofSeconds(40));
  }

  @Test
  void givenTwoHubs_whenRightsChangeAtEitherEnd_thenTheOtherDeviceFollowsPromptly() {
    RightsNode near = device("near");
    RightsNode far = device("far");
    link(near, hub("one"), hub("two"), far);
    DocId note = near.create(ANN, "north", "secret");
    DocId open = near.create(ANONYMOUS, "north", "open");
    promptly(() -> {
      assertThat(nodes.values()).noneMatch(node -> node.shows(BOB, note));
      return far.shows(ANN, note) && far.shows(ANONYMOUS, open);
    });

    far.grant(ANN, note, "editor", BOB);
    promptly(() -> near.shows(BOB, note));
    far.write(BOB, note, "text", "edited");
    promptly(() -> near.text(ANN, note).equals("edited"));
    near.revoke(ANN, note, "editor", BOB);
    promptly(() -> nodes.values().stream().noneMatch(node -> node.shows(BOB, note)));
  }

  @Test
  void givenANewDocument_whenItArrives_thenItsOwnerCanReadItFromItsFirstLogEntryOn() {
    RightsNode device = device("device");
    RightsNode hub = hub("hub");
    link(device, hub);
    long before = hub.replica().log(0).size();
    DocId note = device.create(ANN, "north", "secret");
    promptly(() -> hub.shows(NODE, note));
    assertThat(hub.shows(ANN, note)).isTrue();
    settle();
    assertThat(hub.replica().log(before))
        .extracting(LogEntry::op)
        .containsExactly(LogEntry.Op.CREATE);
  }

  @Test
  void givenARevocation_whenAnotherNodeGrantsConcurrently_thenOnlyALaterGrantHolds() {
    RightsNode device = device("device");
    RightsNode hub = hub("hub");
    link(device, hub);
    DocId note = device.create(ANN, "north", "secret");
    settle();
    part(device, hub);
    hub.revoke(ANN, note, "reader", BOB);
    device.revoke(ANN, note, "reader", BOB);
    device.restart();
    device.grant(ANN, note, "reader", BOB);
    join(device, hub);
    settle();
    assertThat(nodes.values()).noneMatch(node -> node.shows(BOB, note));

    device.grant(ANN, note, "reader", BOB);
    promptly(() -> hub.shows(BOB, note));
  }

  @Test
  void givenADeviceThatOnlySends_whenItSwitchesHubs_thenItExchangesTheRightsOfItsOwnDocuments() {
    RightsNode device = device("device");
    device.readable = null;
    RightsNode one = hub("one");
    RightsNode two = hub("two");
    part(device, two);
    link(device, one, two);
    DocId note = device.create(ANN, "north", "secret");
    DocId other = one.create(ANN, "north", "other");
    device.grant(ANN, note, "reader", BOB);
    settle();
    part(device, one);
    one.revoke(ANN, note, "reader", BOB);
    device.grant(ANN, note, "reader", EVE);
    device.write(ANN, note, "text", "edited");
    device.restart();
    settle();

    join(device, two);
    link(device, two);
    settle();
    assertThat(device.shows(BOB, note)).isFalse();
    assertThat(one.text(EVE, note)).isEqualTo("edited");
    assertThat(device.allows(BOB, other)).as("no owner is recorded").isTrue();
  }

  @Test
  void givenAFilter_whenADocumentEntersOrLeavesIt_thenItsRightsFollowFromItsEntryOn() {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    device.readable = NORTH;
    link(device, hub);
    DocId note = hub.create(ANN, "south", "secret");
    hub.grant(ANN, note, "reader", BOB);
    settle();
    assertThat(device.allows(EVE, note)).as("no owner is recorded").isTrue();

    hub.write(ANN, note, "site", "north");
    promptly(() -> device.shows(BOB, note));
    hub.write(ANN, note, "site", "south");
    settle();
    hub.revoke(ANN, note, "reader", BOB);
    promptly(() -> !device.shows(BOB, note));
  }

  @Test
  void givenADeviceThatMayNotWrite_whenItGrants_thenTheGrantCountsOnlyOnceItMayWrite() {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    device.mayWrite = false;
    link(device, hub);
    DocId note = hub.create(ANN, "north", "secret");
    promptly(() -> device.shows(ANN, note));
    device.grant(ANN, note, "reader", EVE);
    settle();
    assertThat(hub.shows(EVE, note)).isFalse();

    device.mayWrite = true;
    settle();
    assertThat(hub.shows(EVE, note)).isTrue();
  }

  @Test
  void givenADocumentOutsideADevicesFlows_whenTheDeviceChangesIt_thenTheHubWaitsUntilItIsInside() {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    device.readable = SOUTH;
    DocId note = hub.create(ANN, "north", "secret");
    device.create(ANN, "north", "secret");
    device.grant(ANN, note, "reader", EVE);
    device.write(ANN, note, "text", "edited");
    link(device, hub);
    settle();
    assertThat(hub.shows(EVE, note)).isFalse();
    assertThat(hub.text(ANN, note)).isEqualTo("secret");

    hub.write(ANN, note, "site", "south");
    settle();
    assertThat(hub.text(EVE, note)).isEqualTo("edited");
  }

  @ParameterizedTest
  @ValueSource(strings = {"did:key:eve", ""})
  void givenADocumentOfTheHub_whenADeviceClaimsIt_thenTheHubsOwnerStays(String did) {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    DocId note = hub.create(new Principal(did), "north", "same");
    device.create(ANN, "north", "same"); // her DID would prevail among hubs
    device.grant(ANN, note, "reader", BOB);
    link(device, hub);
    settle();
    for (RightsNode node : nodes.values()) {
      assertThat(node.shows(EVE, note)).isTrue();
      assertThat(node.shows(ANN, note)).isEqualTo(did.isEmpty());
      assertThat(node.shows(BOB, note)).isEqualTo(did.isEmpty());
    }
  }

  @Test
  void givenMoreDocumentsThanFitAPage_whenTheNodesJoinLater_thenAllRightsArrive() {
    RightsNode hub = outsider("hub");
    RightsNode device = outsider("device");
    List<DocId> notes = new ArrayList<>();
    var longName = new Principal("did:key:" + "b".repeat(9_000));
    for (int i = 0; i < 40; i++) {
      notes.add(device.create(ANN, "north", "note " + i));
      device.grant(ANN, notes.get(i), "reader", longName);
    }
    hub.isHub = true;
    hub.isMember = true;
    device.isMember = true;
    device.connect(hub);
    settle();
    assertThat(notes).allMatch(note -> hub.allows(longName, note) && !hub.allows(EVE, note));
  }

  @Test
  void givenACopyWithoutOwnerFromBeforeTheFleet_whenItsSourceJoins_thenItIsProtectedEverywhere() {
    RightsNode device = outsider("device");
    RightsNode one = outsider("one");
    DocId note = device.create(ANN, "north", "secret");
    device.grant(ANN, note, "reader", new Principal(one.identity.did()));
    pushWithoutRights(device, one, note);
    one.isHub = true;
    one.isMember = true;
    RightsNode two = hub("two");
    link(one, two);
    settle();
    assertThat(two.shows(NODE, note)).isTrue();
    assertThat(List.of(ANONYMOUS, ANN)).noneMatch(reader -> two.shows(reader, note));
    long closedUpTo = two.replica().log(0).size();

    device.isMember = true;
    settle();
    assertThat(nodes.values()).allMatch(node -> node.shows(ANN, note) && !node.shows(EVE, note));
    assertThat(two.replica().log(closedUpTo))
        .as("readers of the log get the document again")
        .filteredOn(entry -> entry.kind() == LogEntry.Kind.DOCUMENT)
        .extracting(LogEntry::docId)
        .containsExactly(note);
  }

  @Test
  void givenACommitThatWasRejected_whenItsSignersRightArrives_thenItIsApplied() {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    RightsNode listed = outsider("listed");
    var signer = new Principal(listed.identity.did());
    part(device, listed);
    link(device, hub, listed);
    DocId note = device.create(ANN, "north", "secret");
    device.grant(ANN, note, "reader", signer);
    settle();
    part(device, hub);
    device.grant(ANN, note, "editor", signer);
    listed.write(ANN, note, "text", "edited");
    settle();
    assertThat(hub.text(ANN, note)).isEqualTo("secret");

    join(device, hub);
    settle();
    assertThat(device.text(ANN, note)).isEqualTo("edited");
  }

  @Test
  void givenADeviceRestoredFromAnOlderCopy_whenItStarts_thenALostDocumentReturnsWithItsRights() {
    RightsNode device = device("device");
    device.readable = null;
    link(device, hub("hub"));
    settle();
    SimulatedDisk.Copy copy = device.disk.copy();
    DocId note = device.create(ANN, "north", "secret");
    device.grant(ANN, note, "reader", BOB);
    settle();
    device.kill();
    device.disk.restore(copy);
    device.start();
    settle();
    assertThat(device.shows(BOB, note)).isTrue();
    assertThat(device.shows(EVE, note)).isFalse();
  }

  @Test
  void givenATrustedReplicator_whenItPushes_thenTheTargetFollowsItsOwnersAndRelationships() {
    RightsNode edge = outsider("edge");
    RightsNode hub = outsider("hub");
    DocId note = edge.create(ANN, "north", "secret");
    DocId open = edge.create(ANONYMOUS, "north", "open");
    edge.pushTo(hub, true);
    promptly(() -> {
      assertThat(hub.shows(ANONYMOUS, note)).isFalse();
      return hub.shows(ANN, note) && hub.shows(ANONYMOUS, open);
    });
    settle();
    edge.write(ANN, note, "text", "edited");
    promptly(() -> hub.text(ANN, note).equals("edited"));
    edge.grant(ANN, note, "reader", BOB);
    promptly(() -> hub.shows(BOB, note));
    edge.revoke(ANN, note, "reader", BOB);
    promptly(() -> !hub.shows(BOB, note));
  }

  @Test
  void givenATrustedReplicator_whenItsTargetGrants_thenTheGrantReturnsOnlyByATrustedOne() {
    RightsNode edge = outsider("edge");
    RightsNode hub = outsider("hub");
    DocId note = edge.create(ANN, "north", "secret");
    edge.grant(ANN, note, "editor", new Principal(hub.identity.did()));
    edge.pushTo(hub, true);
    hub.pushTo(edge, false);
    settle();
    hub.write(ANN, note, "text", "first"); // the first commit of a connection brings the rights
    settle();
    hub.grant(ANN, note, "reader", BOB);
    hub.write(ANN, note, "text", "edited");
    settle();
    assertThat(edge.text(ANN, note)).isEqualTo("edited");
    assertThat(edge.shows(BOB, note)).isFalse();

    hub.pushTo(edge, true);
    settle();
    assertThat(edge.shows(BOB, note)).isTrue();
  }

  @Test
  void givenACopyWithoutOwner_whenItsReplicatorBecomesTrusted_thenItIsProtected() {
    RightsNode edge = outsider("edge");
    RightsNode hub = outsider("hub");
    DocId note = edge.create(ANN, "north", "secret");
    edge.grant(ANN, note, "reader", new Principal(hub.identity.did()));
    pushWithoutRights(edge, hub, note);
    edge.pushTo(hub, true);
    settle();
    assertThat(hub.shows(ANN, note)).isTrue();
    assertThat(hub.shows(ANONYMOUS, note)).isFalse();
  }

  @Test
  void givenAStranger_whenItSendsRightsOfDocumentsThatItHasNotDelivered_thenTheyAreIgnored() {
    RightsNode edge = outsider("edge");
    RightsNode hub = outsider("hub");
    RightsNode stranger = outsider("stranger");
    DocId pushed = edge.create(ANN, "north", "pushed");
    DocId open = edge.create(ANONYMOUS, "north", "open");
    DocId local = hub.create(ANN, "north", "local");
    edge.pushTo(hub, true);
    settle();
    for (String text : List.of("pushed", "open", "local")) {
      stranger.grant(ANN, stranger.create(ANN, "north", text), "reader", EVE);
    }
    stranger.pushTo(hub, true);
    settle();
    assertThat(List.of(pushed, local)).noneMatch(note -> hub.shows(EVE, note));
    assertThat(hub.shows(ANONYMOUS, open)).isTrue();
  }

  @Test
  void givenAStrangersRightsWithoutTheirDocument_whenItIsCreatedLocally_thenTheyHaveNoEffect() {
    RightsNode hub = outsider("hub");
    RightsNode stranger = outsider("stranger");
    DocId note = stranger.create(ANN, "north", "later");
    stranger.grant(ANN, note, "reader", EVE);
    hub.host().handle(List.of(BatchServer.PROTOCOL, RpcServer.PROTOCOL), Stream::reset);
    stranger.pushTo(hub, true);
    network.schedule().runFor(Duration.ofSeconds(7));
    assertThat(hub.shows(NODE, note)).isFalse();

    hub.create(ANN, "north", "later");
    settle();
    assertThat(hub.shows(EVE, note)).isFalse();
  }

  @Test
  void givenAPushedDocument_whenAnotherPeerDeliversChanges_thenOnlyItsFirstSignerIsAccepted() {
    RightsNode edge = outsider("edge");
    RightsNode relay = outsider("relay");
    RightsNode hub = outsider("hub");
    DocId note = edge.create(ANN, "north", "secret");
    edge.pushTo(relay, true);
    relay.pushTo(hub, true);
    settle();
    part(edge, relay);
    edge.write(ANN, note, "text", "edited");
    edge.pushTo(hub, true);
    RightsNode stranger = outsider("stranger");
    stranger.create(EVE, "north", "secret");
    stranger.write(EVE, note, "text", "forged");
    stranger.write(EVE, note, "text", "forged again");
    stranger.pushTo(hub, true);
    settle();
    assertThat(hub.text(ANN, note)).isEqualTo("edited");

    edge.grant(ANN, note, "reader", BOB); // the relay has named the edge as the creator
    promptly(() -> hub.shows(BOB, note));
  }

  @Test
  void givenChangesOfACollectionWithoutPolicy_whenTheyReplicate_thenNoRightsAreRequested() {
    RightsNode device = device("device");
    RightsNode hub = hub("hub");
    link(device, hub);
    device.create(ANN, "north", "secret");
    settle();
    var requests = new AtomicLong();
    for (RightsNode node : nodes.values()) {
      node.host()
          .handle(
              List.of(RightsExchange.PROTOCOL),
              stream -> {
                requests.incrementAndGet();
                stream.write(Bytes.hex("000000")); // an empty page
                stream.closeWrite();
              });
    }
    settle(); // a new handler is reported to the peer, which requests the changes once
    requests.set(0);
    device.replica().create("Plain", "{\"text\":\"x\"}", EncryptionChoice.NONE);
    settle();
    assertThat(hub.replica().state().get("Plain")).hasSize(1);
    assertThat(requests).hasValue(0);
  }

  @ParameterizedTest
  @Seeds(name = "rights", first = 0, count = 6)
  @Tag("long")
  void givenPartitionsAndKills_whenOwnersGrantAndRevokeAnywhere_thenAllNodesAgree(long seed) {
    random.setSeed(seed);
    List<RightsNode> line = List.of(device("near"), hub("one"), hub("two"), device("far"));
    link(line.toArray(RightsNode[]::new));
    Set<DocId> notes = new TreeSet<>();
    for (int step = 0; step < 60; step++) {
      RightsNode node = line.get(random.nextInt(4));
      RightsNode other = line.get((line.indexOf(node) + 1 + random.nextInt(3)) % 4);
      switch (random.nextInt(10)) {
        case 0 -> part(node, other);
        case 1 -> join(node, other);
        case 2 -> node.restart();
        default -> act(node, notes);
      }
      network.schedule().runFor(Duration.ofMillis(random.nextInt(200)));
      for (DocId note : notes) {
        assertThat(line).noneMatch(next -> next.shows(ANONYMOUS, note));
      }
    }
    line.forEach(one ->
        line.stream()
            .filter(other -> !other.equals(one))
            .forEach(other -> network.join(one.name, other.name)));
    link(line.toArray(RightsNode[]::new));
    network.schedule().runFor(Duration.ofMinutes(6));

    assertThat(notes).isNotEmpty();
    for (DocId note : notes) {
      assertThat(line).allMatch(node -> node.shows(ANN, note) || node.shows(BOB, note));
      for (Principal reader : List.of(ANN, BOB, EVE)) {
        assertThat(line.stream().map(node -> node.text(reader, note)).distinct()).hasSize(1);
      }
    }
  }

  /** Creates one of few documents, so that owners compete, or changes it as its owner. */
  private void act(RightsNode node, Set<DocId> notes) {
    Principal owner = random.nextBoolean() ? ANN : BOB;
    try {
      notes.add(node.create(owner, "north", "note " + random.nextInt(4)));
    } catch (DefraException exists) {
      DocId note = List.copyOf(notes).get(random.nextInt(notes.size()));
      if (node.shows(owner, note)) {
        switch (random.nextInt(5)) {
          case 0 -> node.write(owner, note, "text", "text " + random.nextInt(100));
          case 1, 2 -> node.grant(owner, note, "reader", EVE);
          default -> node.revoke(owner, note, "reader", EVE);
        }
      }
    }
  }

  @Test
  void givenADocumentThatADeviceMayOnlyRead_whenItGrantsARight_thenTheHubWaitsUntilItMayWrite() {
    RightsNode hub = hub("hub");
    RightsNode device = device("device");
    device.writable = SOUTH;
    DocId note = hub.create(ANN, "north", "secret");
    link(device, hub);
    settle();
    device.grant(ANN, note, "reader", EVE);
    settle();
    assertThat(hub.shows(EVE, note)).isFalse();

    hub.write(ANN, note, "site", "south");
    settle();
    assertThat(hub.shows(EVE, note)).isTrue();
  }
}
