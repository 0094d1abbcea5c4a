package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.audit.StoreAudit;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

@Tag("slow")
class ReplicatorsTest {
  private static final String SDL =
      "type User { name: String n: Int @crdt(type: pncounter) } type Event @branchable { t: String"
          + " }";

  private final MemoryHosts hosts = new MemoryHosts(3);
  private final MemoryNode a = new MemoryNode(hosts, "a", SDL);
  private final MemoryNode b = new MemoryNode(hosts, "b", SDL);

  private void await(BooleanSupplier isSo) {
    assertThat(hosts.network().schedule().runUntil(isSo, Duration.ofMinutes(30))).isTrue();
  }

  private static DocId user(MemoryNode node, String name) {
    return node.replica()
        .create("User", "{\"name\":\"" + name + "\",\"n\":1}", EncryptionChoice.NONE);
  }

  private void setReplicator(String... collections) {
    a.replicators()
        .set(MemoryHosts.addresses(b.host()), List.of(collections), List.of(), null, Map.of());
  }

  private PeerStatus status() {
    return a.replicators().status().get(0);
  }

  private boolean isCaughtUp() {
    return status().lag() == 0 && status().owedDocuments() == 0;
  }

  @Test
  void givenManyDocuments_whenSet_thenAllOfThemAndLaterChangesArrive() {
    List<DocId> users = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      users.add(user(a, "u" + i));
    }
    a.replica().delete("User", users.get(7));
    a.replica().create("Event", "{\"t\":\"x\"}", EncryptionChoice.NONE);
    setReplicator();
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
    assertThat(a.replicators().list().get(0).isActive()).isTrue();
    a.replica().update("User", users.get(3), "{\"name\":\"later\"}");
    user(a, "new");
    a.replica().create("Event", "{\"t\":\"y\"}", EncryptionChoice.NONE);
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
    StoreAudit.run(b.replica().store(), b.replica().database());
  }

  @Test
  void givenOneCollection_whenSet_thenTheOtherIsNotPushedUntilItIsAdded() {
    user(a, "u");
    a.replica().create("Event", "{\"t\":\"x\"}", EncryptionChoice.NONE);
    setReplicator("User");
    await(this::isCaughtUp);
    assertThat(b.replica().state().get("User")).hasSize(1);
    assertThat(b.replica().state().get("Event")).isEmpty();
    setReplicator("Event");
    await(() -> b.replica().state().get("Event").size() == 1);
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
  }

  @Test
  void givenOneDocument_whenSet_thenOnlyItIsPushed() {
    DocId one = user(a, "one");
    user(a, "two");
    a.replicators()
        .set(MemoryHosts.addresses(b.host()), List.of("User"), List.of(one.text()), null, Map.of());
    await(this::isCaughtUp);
    a.replica().update("User", one, "{\"n\":5}");
    await(this::isCaughtUp);
    assertThat(b.replica().state().get("User")).hasSize(1);
    assertThat(b.replica().state().get("User").iterator().next().get("n").asInt()).isEqualTo(6);
  }

  @Test
  void givenAPartition_whenItHeals_thenNothingIsMissing() {
    DocId docId = user(a, "u");
    setReplicator();
    await(this::isCaughtUp);
    hosts.network().part("a", "b");
    for (int i = 0; i < 50; i++) {
      a.replica().update("User", docId, "{\"n\":1}");
      user(a, "p" + i);
    }
    hosts.network().schedule().runUntil(() -> false, Duration.ofMinutes(5));
    assertThat(status().lag() + status().owedDocuments()).isPositive();
    assertThat(status().lastFailure()).isNotNull();
    hosts.network().join("a", "b");
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
    assertThat(status().lastFailure()).isNull();
  }

  /** A peer behind a router, for example, or one whose address changes with each start. */
  @Test
  void givenAPeerThatReportsOtherAddresses_whenItIsLost_thenItIsFoundWhereTheOperatorSaid() {
    user(a, "u");
    setReplicator();
    await(this::isCaughtUp);
    var reported = new PeerAddresses(b.host().id(), List.of(MemoryNetwork.address("elsewhere")));
    a.host().peers().replace(reported, AddressReach.LOOPBACK);
    hosts.network().cut("a", "b");
    user(a, "later");
    await(() -> b.replica().state().get("User").size() == 2);
  }

  @Test
  void givenACollectionThatThePeerLacks_whenItIsAddedThere_thenWhatIsPendingArrives() {
    var c = new MemoryNode(hosts, "c", "type Other { x: Int }");
    user(a, "u");
    a.replicators()
        .set(MemoryHosts.addresses(c.host()), List.of("User"), List.of(), null, Map.of());
    await(() -> status().owedDocuments() == 1);
    assertThat(status().lastFailure()).contains("collection not found");
    assertThat(a.replicators().list().get(0).isActive()).isFalse();
    c.replica().addSchema(SDL);
    await(this::isCaughtUp);
    assertThat(c.replica().state().get("User")).hasSize(1);
    assertThat(a.replicators().list().get(0).isActive()).isTrue();
  }

  @Test
  void givenAPendingDocument_whenItsCollectionIsTakenFromTheReplicator_thenItIsPushedNoMore() {
    var c = new MemoryNode(hosts, "c", "type Other { x: Int }");
    user(a, "u");
    a.replicators().set(MemoryHosts.addresses(c.host()), List.of(), List.of(), null, Map.of());
    await(() -> status().owedDocuments() == 1);
    a.replicators().delete(c.host().id(), List.of("User"), List.of());
    c.replica().addSchema(SDL);
    await(this::isCaughtUp);
    assertThat(c.replica().state().get("User")).isEmpty();
  }

  @ParameterizedTest
  @Seeds(count = 5)
  void givenRestartsAtAnyMoment_whenAllIsQuiet_thenNothingIsMissing(long seed) {
    var random = new Random(seed);
    setReplicator();
    DocId docId = user(a, "u");
    for (int i = 0; i < 30; i++) {
      a.replica().update("User", docId, "{\"n\":1}");
      user(a, "r" + i);
      hosts.network().schedule().runUntil(() -> false, Duration.ofMillis(random.nextInt(40)));
      if (random.nextInt(5) == 0) {
        a.restart();
      }
      if (random.nextInt(8) == 0) {
        a.host().disconnect(b.host().id());
      }
    }
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
  }

  @Test
  void givenABatchUnderWay_whenTheReplicatorIsDeletedAndSetAgain_thenItStopsAndIsWholeInTheEnd() {
    for (int i = 0; i < 200; i++) {
      user(a, "u" + i);
    }
    setReplicator();
    await(() -> !b.replica().state().get("User").isEmpty());
    a.replicators().delete(b.host().id(), List.of(), List.of());
    hosts.network().schedule().runUntil(() -> false, Duration.ofMinutes(1));
    int arrived = b.replica().state().get("User").size();
    assertThat(arrived).isLessThan(200);
    setReplicator();
    await(this::isCaughtUp);
    assertThat(a.isEqualTo(b)).isTrue();
  }

  @Test
  void givenAPushUnderWay_whenTheReplicatorIsDeleted_thenNothingIsLeftOfIt() {
    for (int i = 0; i < 300; i++) {
      user(a, "u" + i);
    }
    setReplicator();
    hosts
        .network()
        .schedule()
        .runUntil(() -> !b.replica().state().get("User").isEmpty(), Duration.ofMinutes(1));
    a.replicators().delete(b.host().id(), List.of(), List.of());
    hosts.network().schedule().runUntil(() -> false, Duration.ofMinutes(1));
    assertThat(a.replicators().list()).isEmpty();
    int arrived = b.replica().state().get("User").size();
    user(a, "after");
    hosts.network().schedule().runUntil(() -> false, Duration.ofMinutes(1));
    assertThat(b.replica().state().get("User")).hasSize(arrived);
    assertThatThrownBy(() -> a.replicators().delete(b.host().id(), List.of(), List.of()))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("replicator not found");
  }

  @Test
  void givenItself_whenSet_thenItIsRefused() {
    assertThatThrownBy(() ->
            a.replicators()
                .set(MemoryHosts.addresses(a.host()), List.of(), List.of(), null, Map.of()))
        .hasMessageContaining("can't target ourselves");
  }

  /** Commits received from the peer are not pushed back to it. */
  @Test
  void givenBothDirections_whenQuiet_thenBothAreEqualAndNothingEchoes() {
    setReplicator();
    b.replicators().set(MemoryHosts.addresses(a.host()), List.of(), List.of(), null, Map.of());
    DocId docId = user(a, "u");
    await(this::isCaughtUp);
    a.replica().update("User", docId, "{\"name\":\"a\",\"n\":10}");
    b.replica().update("User", docId, "{\"name\":\"b\",\"n\":100}");
    await(() -> a.isEqualTo(b) && isCaughtUp());
    assertThat(a.replica().state().get("User").iterator().next().get("n").asInt()).isEqualTo(111);
  }
}
