package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.Problem;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Warning;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pairs nodes with default rules, each on a machine of its own. */
@Tag("slow")
class PairingTest {
  private static final String SDL = "type Note { text: String } type Alarm { text: String }";

  private final MemoryNetwork network = new MemoryHosts(5).network();
  private final SimulatedNode receiver = start("receiver", true, List.of());

  private SimulatedNode start(String name, boolean isAlone, List<PeerAddresses> configured) {
    var node = new SimulatedNode(network, name, SDL, null, configured, false, name.hashCode());
    node.setRetries(List.of(Duration.ofSeconds(30), Duration.ofMinutes(30)));
    node.useAdmissions(isAlone);
    node.start();
    return node;
  }

  private void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private static DocId create(SimulatedNode node, String collection, String text) {
    return node.replica().create(collection, PeerPair.text(text), EncryptionChoice.NONE);
  }

  private static boolean has(SimulatedNode node, DocId docId) {
    return node.replica().database().read(it -> it.commits().collectionOf(docId).isPresent());
  }

  private static void replicate(SimulatedNode from, SimulatedNode to, String... collections) {
    from.replication()
        .setReplicator(
            new ReplicatorTarget(
                to.asTarget(false).peer(), List.of(collections), List.of(), false));
  }

  @Test
  void givenARejectedReplicator_whenTheShownCommandIsRun_thenEverythingArrivesWithinSeconds() {
    SimulatedNode sender = start("sender", true, List.of());
    DocId early = create(sender, "Note", "early");
    replicate(sender, receiver);
    run(600);
    DocId late = create(sender, "Alarm", "late");
    run(10);

    String command = "defradb client p2p admission set " + sender.id() + " Alarm,Note";
    assertThat(sender.replication().status().get(0).lastFailure()).contains(command);
    assertThat(sender.replication().status().get(0).lag()).isPositive();
    assertThat(receiver.admitted().refusals().remedies()).isEqualTo(Map.of(sender.id(), command));

    receiver.admitted().admit(sender.id(), Set.of("Alarm", "Note"));
    run(6);

    assertThat(List.of(early, late)).allMatch(docId -> has(receiver, docId));
    assertThat(sender.isCaughtUp()).isTrue();
    assertThat(sender.replication().status().get(0).lastFailure()).isNull();
    assertThat(receiver.admitted().refusals().remedies()).isEmpty();
  }

  @Test
  void givenAnAdmissionToOneCollection_whenTwoArePushed_thenItArrivesAndTheCommandKeepsIt() {
    SimulatedNode sender = start("sender", true, List.of());
    receiver.admitted().admit(sender.id(), Set.of("Note"));
    DocId alarm = create(sender, "Alarm", "a");
    DocId note = create(sender, "Note", "n");
    replicate(sender, receiver);
    run(5);

    assertThat(has(receiver, note)).isTrue();
    assertThat(has(receiver, alarm)).isFalse();
    assertThat(receiver.admitted().refusals().remedies().get(sender.id())).endsWith(" Alarm,Note");
  }

  @Test
  void givenAReplicatorOnEachNode_whenNobodyIsAdmitted_thenTheyArePairedUntilOneIsDeleted() {
    SimulatedNode sender = start("sender", true, List.of());
    DocId there = create(sender, "Note", "there");
    DocId back = create(receiver, "Note", "back");
    replicate(sender, receiver, "Note");
    run(100);
    replicate(receiver, sender, "Note");
    run(6);
    assertThat(has(receiver, there)).isTrue();
    assertThat(has(sender, back)).isTrue();

    receiver.replication().deleteReplicator(sender.asTarget(false));
    DocId after = create(sender, "Note", "after");
    run(60);
    assertThat(has(receiver, after)).isFalse();
    assertThat(sender.replication().status().get(0).problems())
        .extracting(Problem::cause)
        .containsOnly(Notice.NOT_ADMITTED);
  }

  @Test
  void givenAPushAsOfAGoNode_whenItIsRejected_thenTheCallFailsSoThatItIsRepeated() {
    SimulatedNode sender = start("sender", true, List.of());
    create(sender, "Note", "text");
    var unused = sender.host().connect(receiver.addresses());
    run(1);

    var call =
        new RpcClient(sender.host())
            .call(
                receiver.id(),
                PushLogSender.PUSH_LOG,
                sender.pushLog(PeerPair.tip(sender), "Note").encode(),
                Duration.ofSeconds(5));
    run(1);

    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("p2p admission set " + sender.id() + " Note");
  }

  @Test
  void givenARejectedSubscriber_whenItIsAdmitted_thenItCatchesUpAndGetsLaterChanges() {
    DocId early = create(receiver, "Note", "early");
    SimulatedNode subscriber = start("subscriber", true, List.of(receiver.addresses()));
    subscriber.replication().collections().add(List.of("Note"));
    run(600);
    assertThat(subscriber.replication().warnings())
        .map(Warning::text)
        .singleElement()
        .asString()
        .contains("p2p admission set " + subscriber.id() + " Note");

    receiver.admitted().admit(subscriber.id(), Set.of("Note"));
    run(6);
    assertThat(has(subscriber, early)).isTrue();
    assertThat(subscriber.replication().warnings()).isEmpty();

    DocId late = create(receiver, "Note", "late");
    run(2);
    assertThat(has(subscriber, late)).isTrue();
  }

  @Test
  void givenAReplicatorOfOneDocument_whenItsTargetSubscribes_thenItGetsNoOtherDocument() {
    SimulatedNode sender = start("sender", true, List.of());
    DocId named = create(sender, "Note", "named");
    DocId other = create(sender, "Note", "other");
    receiver.admitted().admit(sender.id(), Set.of("Note"));
    receiver.replication().collections().add(List.of("Note"));
    sender
        .replication()
        .setReplicator(
            new ReplicatorTarget(
                receiver.asTarget(false).peer(), List.of(), List.of(named.text()), false));
    run(5);
    receiver.replication().sync("Note", List.of(other.text()), Duration.ofSeconds(5));
    DocId later = create(sender, "Note", "later");
    run(180);

    assertThat(List.of(named, other, later))
        .filteredOn(docId -> has(receiver, docId))
        .containsExactly(named);
    assertThat(sender.isCaughtUp()).isTrue();
  }

  @Test
  void givenAPeerThatHasAdmittedThisNode_whenTheyAreCompared_thenThePeerIsNamedOnlyMeanwhile() {
    SimulatedNode caller = start("caller", true, List.of());
    DocId own = create(caller, "Note", "own");
    var rejected =
        caller.replication().compare(receiver.asTarget(false).peer(), List.of("Note"), 10);
    run(2);
    assertThat(rejected)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("p2p admission set " + caller.id() + " Note");

    receiver.admitted().admit(caller.id(), Set.of("Note"));
    var compared =
        caller.replication().compare(receiver.asTarget(false).peer(), List.of("Note"), 10);
    run(5);
    assertThat(compared.toCompletableFuture().getNow(List.of()))
        .extracting(DocumentDifference::docId)
        .containsExactly(own.text());

    receiver.replication().collections().add(List.of("Note"));
    run(180);
    assertThat(has(receiver, own)).isFalse();
  }

  @Test
  void givenAnOpenPeerThatForwardsGossip_whenItDoesNotMergeAStrangersCommit_thenItIsIgnored() {
    SimulatedNode forwarder =
        new SimulatedNode(
            network, "forwarder", "type Note { text: String }", null, List.of(), false, 7);
    forwarder.start();
    receiver.admitted().admit(forwarder.id(), Set.of(AdmittedPeers.ALL));
    SimulatedNode stranger = start("stranger", false, List.of(forwarder.addresses()));
    DocId alarm = create(stranger, "Alarm", "unmerged");
    for (SimulatedNode node : List.of(receiver, forwarder)) {
      node.replication().collections().addNewOnly(List.of("Note"));
      node.replication().documents().add(List.of(alarm.text()));
    }
    var unused = receiver.host().connect(forwarder.addresses());
    run(10);

    stranger.replica().update("Alarm", alarm, PeerPair.text("changed"));
    DocId note = create(stranger, "Note", "merged");
    run(5);

    assertThat(has(receiver, alarm)).isFalse();
    assertThat(has(receiver, note)).isTrue();
  }
}
