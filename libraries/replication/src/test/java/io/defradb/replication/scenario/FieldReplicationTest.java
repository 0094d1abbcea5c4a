package io.defradb.replication.scenario;

import static io.defradb.replication.testing.SimulatedStaff.OWNER;
import static io.defradb.replication.testing.SimulatedStaff.SDL;
import static io.defradb.replication.testing.SimulatedStaff.create;
import static io.defradb.replication.testing.SimulatedStaff.grant;
import static io.defradb.replication.testing.SimulatedStaff.keys;
import static io.defradb.replication.testing.SimulatedStaff.review;
import static io.defradb.replication.testing.SimulatedStaff.revoke;
import static io.defradb.replication.testing.SimulatedStaff.set;
import static io.defradb.replication.testing.SimulatedStaff.shown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.Replica;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedStaff;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Protected fields among peers outside a fleet, on a simulated network without encryption. */
@Tag("slow")
class FieldReplicationTest {
  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
  private final SimulatedNode home = start("home", SDL);
  private final SimulatedNode peer = start("peer", SDL);
  private final DocId ann = create(home, "Annabelle", "diligent");

  private SimulatedNode start(String name, String sdl) {
    var node =
        new SimulatedNode(
            network,
            name,
            sdl,
            new Replica.Protection(OWNER, StaffPolicy.POLICY),
            List.of(),
            false,
            SimulatedNode.Proof.SIGNED,
            name.hashCode());
    node.copySentBytesTo(sent);
    node.useRetention();
    node.start();
    return node;
  }

  private void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private void push(SimulatedNode from, SimulatedNode to, boolean isTrusted) {
    from.replication().setReplicator(to.asTarget(isTrusted));
    run(5);
  }

  private void connect(SimulatedNode from, SimulatedNode to) {
    var unused = from.host().connect(to.addresses());
    run(5);
  }

  private String wire() {
    return sent.toString(StandardCharsets.ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicator", "subscription", "sync", "without rights"})
  void givenAPeerWithoutThePermission_whenItGetsTheDocument_thenNoByteHasTheValueOrItsKey(
      String way) {
    boolean isPublicCopy = way.equals("without rights");
    if (isPublicCopy) {
      home.host().removeHandler(RightsExchange.PROTOCOL);
    }
    grant(home, ann, "colleague", peer);
    set(home, ann, "{'review':'outstanding'}");
    connect(peer, home);
    switch (way) {
      case "replicator", "without rights" -> push(home, peer, false);
      case "subscription" -> peer.replication().collections().add(List.of("Employee"));
      default -> peer.replication().sync("Employee", List.of(ann.text()), Duration.ofSeconds(5));
    }
    run(120);

    assertThat(peer.replica().heads()).isEqualTo(home.replica().heads());
    assertThat(shown(peer, "name")).containsExactly("Annabelle");
    assertThat(shown(peer, "review")).containsExactly("null");
    assertThat(home.isCaughtUp()).isTrue();
    List<String> keys = keys(home).values().stream().map(SimulatedStaff::text).toList();
    assertThat(keys).hasSize(2);
    assertThat(wire()).doesNotContain("diligent", "outstanding").doesNotContain(keys);
    // Blocks can travel compressed, so they are also searched as the peer has stored them.
    assertThat(
            peer.replica().below(PeerPair.tip(peer)).values().stream()
                .map(SimulatedStaff::text)
                .collect(Collectors.joining()))
        .contains("Annabelle")
        .doesNotContain("diligent", "outstanding");

    grant(home, ann, "auditor", peer);
    run(2);
    assertThat(shown(peer, "review")).containsExactly("outstanding");
    assertThat(wire()).contains(keys);
    assertThat(review(peer, Principal.ANONYMOUS, ann))
        .isEqualTo(isPublicCopy ? Optional.of(Value.NULL) : Optional.empty());
  }

  @Test
  void givenAReader_whenItIsRevoked_thenItCannotReadLaterValues() {
    grant(home, ann, "colleague", peer);
    grant(home, ann, "auditor", peer);
    push(home, peer, false);
    set(home, ann, "{'review':'second'}");
    run(5);
    assertThat(shown(peer, "review")).containsExactly("second");
    assertThat(peer.replica().log(0))
        .as("no entry for a late key")
        .filteredOn(it -> it.kind() == LogEntry.Kind.DOCUMENT)
        .hasSize(2);
    revoke(home, ann, "auditor", peer);
    set(home, ann, "{'review':'third'}");
    run(120);
    assertThat(shown(peer, "review")).containsExactly("null");
    assertThat(keys(peer)).hasSize(2);
  }

  @Test
  void givenARelayWithoutKeys_whenTheReaderRestartsAndMeetsTheHome_thenOnlyTheReaderGetsTheValue() {
    SimulatedNode relay =
        start("relay", "type Employee { name: String grade: Int review: String }");
    grant(home, ann, "colleague", relay);
    grant(home, ann, "auditor", peer);
    push(home, relay, false);
    home.kill();
    push(relay, peer, false);
    assertThat(shown(peer, "review")).containsExactly("null");
    peer.stop();
    peer.start();
    home.start();
    connect(peer, home);
    assertThat(shown(peer, "review")).containsExactly("diligent");
    assertThat(keys(relay)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "auditor,review,\"9\",diligent",
    "auditor,grade,9,null",
    "hr,review,\"9\",9",
    "hr,grade,9,9"
  })
  void givenAnEditor_whenItChangesAProtectedField_thenItsSignerNeedsThePermission(
      String relation, String field, String value, String expected) {
    grant(home, ann, relation, peer);
    push(home, peer, false);
    set(peer, ann, "{'name':'Anna'}");
    set(peer, ann, "{'" + field + "':" + value + "}");
    push(peer, home, false);
    assertThat(shown(home, "name")).containsExactly("Anna");
    assertThat(shown(home, field)).containsExactly(expected);
    assertThat(home.refusedCommits() > 0).isEqualTo(relation.equals("auditor"));
  }

  @Test
  void givenAPeerWithoutTheDirective_whenItWritesPlainText_thenTheCommitIsRejected() {
    SimulatedNode plain =
        start("plain", "type Employee { name: String grade: Int review: String }");
    grant(home, ann, "hr", plain);
    push(home, plain, false);
    set(plain, ann, "{'review':'exposed'}");
    push(plain, home, false);
    assertThat(shown(home, "review")).containsExactly("diligent");
    assertThat(plain.replication().status().toString()).contains("give the field its @permission");
  }

  @Test
  void givenATrustedTarget_whenManyDocumentsArePushed_thenItHasAllValuesAndChecksItsUsers() {
    for (int i = 0; i < 600; i++) {
      create(home, "e" + i, "r" + i);
    }
    grant(home, ann, "colleague", home);
    push(home, peer, true);
    run(20);
    assertThat(peer.replica().state()).isEqualTo(home.replica().state());
    assertThat(review(peer, OWNER, ann)).contains(new Value.Text("diligent"));
    assertThat(review(peer, new Principal(home.did()), ann)).contains(Value.NULL);
  }

  @Test
  void givenAnotherOwnerOfTheDocIdOnAReader_whenTheCommitsArrive_thenThatOwnerGetsNoValue() {
    var other = new Principal("did:key:other");
    peer.replica()
        .create(
            other, "Employee", "{\"name\":\"Annabelle\"}", DocumentWriter.EncryptionChoice.NONE);
    peer.replica()
        .relate(other, "Employee", new DocumentAccess.Relationship(ann.text(), "hr", "*"));
    grant(home, ann, "auditor", peer);
    set(home, ann, "{'grade':2}");
    push(home, peer, false);
    run(120);
    assertThat(shown(peer, "grade")).containsExactly("2");
    assertThat(review(peer, other, ann)).contains(Value.NULL);
  }

  private static RetentionPolicy retention(String filter, int keepCommits, SimulatedNode keeper) {
    return new RetentionPolicy(
        null,
        filter.replace('\'', '"'),
        0,
        keepCommits,
        null,
        List.of(keeper.id().toString()),
        0,
        "",
        Set.of());
  }

  private static int countKeyEntries(SimulatedNode node) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return Stream.of('k', 'm', 't')
          .mapToInt(letter ->
              transaction.catalog().active().stream()
                  .mapToInt(it ->
                      GroupedTable.byCollection(
                              RecordKind.FIELD_KEY, letter, Codec.BYTES, Codec.BYTES)
                          .of(transaction.catalog().shortId(it.collectionId()))
                          .count(transaction.local()))
                  .sum())
          .sum();
    }
  }

  @Test
  void givenAKeeper_whenItHasTheKeys_thenTheDocumentIsEvictedAndReturnsWithItsValue() {
    assertThatThrownBy(
            () -> home.retention().set("Employee", retention("{'review':{'_eq':'a'}}", 0, peer)))
        .hasMessageContaining("cannot filter replication or retention");
    grant(home, ann, "colleague", peer);
    push(home, peer, false);
    home.retention().set("Employee", retention("{'name':{'_ne':'a'}}", 0, peer));
    run(60);
    assertThat(shown(home, "review")).containsExactly("diligent");

    grant(home, ann, "auditor", peer);
    run(120);
    assertThat(shown(home, "review")).isEmpty();
    assertThat(countKeyEntries(home)).isZero();

    home.replication().sync("Employee", List.of(ann.text()), null);
    run(5);
    assertThat(shown(home, "review")).containsExactly("diligent");
    assertThat(home.replica().log(0)).noneMatch(entry -> entry.kind() == LogEntry.Kind.DOCUMENT);
  }

  @Test
  void givenACutHistory_whenTheKeyArrivesLater_thenTheValueIsShown() {
    grant(home, ann, "colleague", peer);
    for (int i = 0; i < 40; i++) {
      set(home, ann, "{'review':'r" + i + "'}");
    }
    push(home, peer, false);
    peer.retention().set("Employee", retention("", 2, home));
    run(120);
    assertThat(countKeyEntries(peer)).isBetween(1, 10);
    grant(home, ann, "auditor", peer);
    run(5);
    assertThat(shown(peer, "review")).containsExactly("r39");
  }
}
