package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerPair.Kind;
import io.defradb.replication.testing.PeerPair.Setup;
import io.defradb.replication.testing.PeerRole;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which documents the pull protocol names to a peer in each role. It carries no values. */
class PullAccessTest {
  private final MemoryHosts hosts = new MemoryHosts(3);
  private PeerPair pair;
  private PullClient client;
  private String collectionId;

  static List<Setup> setups() {
    return Arrays.stream(PeerRole.values())
        .flatMap(role ->
            Arrays.stream(Kind.values()).map(kind -> new Setup(role, kind, Proof.SIGNED, false)))
        .toList();
  }

  private void connect(Setup setup) {
    pair = new PeerPair(hosts.network(), setup, EncryptionChoice.NONE);
    pair.connect();
    client = new PullClient(pair.peer.host().connections(pair.home.id()).get(0));
    try (Transaction transaction = pair.home.replica().database().begin(true)) {
      collectionId = transaction.catalog().requireByName("Note").collectionId();
    }
  }

  private CompletableFuture<PullPage> changes(Bytes position) {
    var selection = new PullRequest.Selection(collectionId, "{\"text\": {\"_eq\": \"home\"}}");
    return client
        .changes(new PullRequest.Changes(List.of(selection), position, Duration.ofSeconds(10)))
        .toCompletableFuture();
  }

  @ParameterizedTest
  @MethodSource("setups")
  void givenANote_whenAPeerPulls_thenItIsNamedOnlyIfThePeerMayRead(Setup setup) {
    connect(setup);
    int expected =
        setup.kind() == Kind.WITHOUT_POLICY
                || setup.kind() == Kind.PROTECTED && setup.role().mayRead()
            ? 1
            : 0;
    PullPage first = hosts.await(changes(Bytes.EMPTY));
    pair.home.replica().update(pair.owner, "Note", pair.docId, PeerPair.text("other"));

    assertThat(first.parts().get(0).matching()).hasSize(expected);
    assertThat(hosts.await(changes(first.position())).parts().get(0).others()).hasSize(expected);
    assertThat(hosts.await(client.heads(collectionId, List.of(pair.docId))).offered())
        .hasSize(expected);
  }

  @Test
  void givenAWaitingRequest_whenThePeerBecomesAReader_thenItGetsTheNote() {
    connect(new Setup(PeerRole.STRANGER, Kind.PROTECTED, Proof.SIGNED, false));
    CompletableFuture<PullPage> waiting = changes(hosts.await(changes(Bytes.EMPTY)).position());
    hosts.network().schedule().runFor(Duration.ofSeconds(5));
    assertThat(waiting).isNotDone();

    pair.home
        .replica()
        .relate(
            PeerPair.ANN, "Note", new Relationship(pair.docId.text(), "reader", pair.peer.did()));
    assertThat(hosts.await(waiting).parts().get(0).matching()).hasSize(1);
  }
}
