package io.defradb.replication.scenario;

import static io.defradb.acp.Principal.ANONYMOUS;
import static io.defradb.replication.testing.ProtectedNotes.COLLECTION;
import static io.defradb.replication.testing.ProtectedNotes.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.LostReaders;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.merge.UnknownRights;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Outside a fleet, a protected document stays protected on every Java node that receives it. */
@Tag("slow")
class ProtectedCopiesTest {
  private static final Principal BOB = new Principal("did:key:bob");
  private static final Principal EVE = new Principal("did:key:eve");
  private static final List<String> NOTES = List.of(COLLECTION);

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final SimulatedNode home = node("home");
  private final SimulatedNode reader = node("reader");
  private int created;

  /** The ways by which a node obtains the documents of a peer. */
  enum Way {
    PUSH,
    BATCH,
    GOSSIP,
    DOCUMENT_SYNC,
    HEAD_EXCHANGE,
    FETCH_OF_LISTED_HEADS
  }

  private SimulatedNode node(String name) {
    return node(name, ProtectedNotes.PROTECTION);
  }

  private SimulatedNode node(String name, Replica.Protection protection) {
    var node =
        new SimulatedNode(
            network,
            name,
            ProtectedNotes.SDL,
            protection,
            List.of(),
            false,
            Proof.SIGNED,
            name.hashCode());
    node.useRetention();
    node.start();
    return node;
  }

  private DocId create(Principal owner, EncryptionChoice encryption) {
    return home.replica().create(owner, COLLECTION, "{\"text\":\"" + created++ + "\"}", encryption);
  }

  /** Creates a note of the owner that Bob and some nodes may read. */
  private DocId share(EncryptionChoice encryption, SimulatedNode... readers) {
    DocId note = create(OWNER, encryption);
    grant(note, BOB.did());
    Stream.of(readers).forEach(node -> grant(note, node.did()));
    return note;
  }

  private DocId share(SimulatedNode... readers) {
    return share(EncryptionChoice.NONE, readers);
  }

  private void grant(DocId note, String actor) {
    home.replica().relate(OWNER, COLLECTION, new Relationship(note.text(), "reader", actor));
  }

  private void revoke(DocId note, String actor) {
    change(
        home,
        (transaction, notes) ->
            transaction
                .access()
                .removeRelationship(OWNER, notes, new Relationship(note.text(), "reader", actor)));
  }

  private static void change(
      SimulatedNode node, BiConsumer<Transaction, CollectionVersion> change) {
    try (Transaction transaction = node.replica().database().begin(false)) {
      change.accept(transaction, transaction.catalog().requireByName(COLLECTION));
      transaction.commit();
    }
  }

  private static <T> T read(
      SimulatedNode node, BiFunction<Transaction, CollectionVersion, T> query) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return query.apply(transaction, transaction.catalog().requireByName(COLLECTION));
    }
  }

  private static boolean shows(SimulatedNode node, Principal principal, DocId note) {
    return read(
        node,
        (transaction, notes) ->
            transaction.documents(principal).get(notes, note, false).isPresent());
  }

  private static Cid head(SimulatedNode node, DocId note) {
    return read(
        node,
        (transaction, notes) ->
            transaction.commits().tip(notes, note).orElseThrow().heads().get(0));
  }

  private static List<UnknownRights> unknownRights(SimulatedNode node) {
    return read(node, (transaction, notes) -> UnknownRights.list(transaction, notes, null, 10));
  }

  private void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private void push(SimulatedNode from, SimulatedNode to) {
    from.replication().setReplicator(to.asTarget(false));
    run(2);
  }

  private void part(SimulatedNode one, SimulatedNode other) {
    network.part(one.name(), other.name());
    network.cut(one.name(), other.name());
  }

  /** Waits for a note, and checks after every step of the simulation that no stranger sees it. */
  private void assertArrivesProtected(SimulatedNode node, DocId note) {
    BooleanSupplier hasArrived =
        () -> {
          assertThat(shows(node, ANONYMOUS, note) || shows(node, EVE, note)).as("public").isFalse();
          return shows(node, OWNER, note);
        };
    assertThat(network.schedule().runUntil(hasArrived, Duration.ofMinutes(3))).isTrue();
    assertThat(shows(node, BOB, note)).isTrue();
  }

  /** Starts the transfer of notes between two nodes that are not connected. */
  private void transfer(Way way, SimulatedNode from, SimulatedNode to, List<DocId> notes) {
    if (way == Way.HEAD_EXCHANGE) {
      to.replication().collections().add(NOTES);
    }
    to.host().connect(from.addresses());
    network.schedule().runUntil(() -> from.host().isConnected(to.id()), Duration.ofSeconds(5));
    switch (way) {
      case PUSH ->
          notes.forEach(note -> from.repeat(from.pushLog(head(from, note), COLLECTION), to.id()));
      case BATCH -> from.replication().setReplicator(to.asTarget(false));
      case GOSSIP -> {
        to.replication().documents().add(notes.stream().map(DocId::text).toList());
        notes.forEach(note ->
            change(
                from, (transaction, type) -> transaction.noteAccess(type, note, LostReaders.NONE)));
      }
      case DOCUMENT_SYNC -> {
        run(2);
        to.replication().sync(COLLECTION, notes.stream().map(DocId::text).toList(), null);
      }
      case HEAD_EXCHANGE -> {}
      case FETCH_OF_LISTED_HEADS ->
          to.replication()
              .fetch(
                  from.asTarget(false).peer(),
                  COLLECTION,
                  notes.stream()
                      .map(note -> DocumentHeads.of(note, List.of(head(from, note))))
                      .toList(),
                  ANONYMOUS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenANodeThatMayRead_whenItReceivesDocuments_thenTheyAreNeverPublic(Way way) {
    List<DocId> notes = List.of(share(reader), share(reader), share(reader));
    transfer(way, home, reader, notes);
    notes.forEach(note -> assertArrivesProtected(reader, note));
    assertThat(unknownRights(reader)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void givenANodeRestoredFromBeforeTheirCreation_whenItsDocumentsReturn_thenTheyAreNeverPublic(
      Way way) {
    SimulatedDisk.Copy copy = home.disk().copy();
    List<DocId> notes = List.of(share(reader), share(reader), share(reader));
    push(home, reader);
    home.kill();
    home.disk().restore(copy);
    home.start();
    run(5);
    transfer(way, reader, home, notes);
    notes.forEach(note -> assertArrivesProtected(home, note));

    revoke(notes.get(0), BOB.did());
    run(10);
    assertThat(shows(reader, BOB, notes.get(0))).as("the copy follows again").isFalse();
  }

  @Test
  void givenARestoredNode_whenItAsksItsTarget_thenLostDocumentsReturnAsTheyWere() {
    push(home, reader);
    SimulatedDisk.Copy copy = home.disk().copy();
    DocId note = share(reader);
    DocId open = create(ANONYMOUS, EncryptionChoice.NONE);
    run(5);
    home.kill();
    home.disk().restore(copy);
    home.start();
    assertArrivesProtected(home, note);
    run(5);
    assertThat(shows(home, ANONYMOUS, open)).isTrue();
  }

  @Test
  void givenASecondJavaNode_whenItForwardsTheDocument_thenOnlyReadersGetItAndKeepItProtected() {
    SimulatedNode far = node("far");
    SimulatedNode stranger = node("stranger");
    part(home, far);
    push(reader, far);
    push(reader, stranger);
    DocId note = share(reader, far);
    home.replication().setReplicator(reader.asTarget(false));
    assertArrivesProtected(far, note);
    revoke(note, BOB.did());
    run(20);
    assertThat(shows(far, BOB, note)).isFalse();
    assertThat(stranger.replica().raw(head(home, note))).isNull();
  }

  @Test
  void
      givenAPeerThatNamesACommitItLacks_whenAnotherSuppliesTheBlocks_thenTheSupplierStatesTheRights() {
    SimulatedNode stranger = node("stranger");
    stranger.host().removeHandler(RightsExchange.PROTOCOL);
    DocId note = share(reader);
    reader.host().connect(home.addresses());
    stranger.host().connect(reader.addresses());
    run(2);
    stranger.repeat(home.pushLog(head(home, note), COLLECTION), reader.id());
    assertArrivesProtected(reader, note);
  }

  @Test
  void
      givenACommitThatWaitsForItsKey_whenItIsAppliedAfterARestartWithoutItsSender_thenItIsProtected() {
    reader.kill();
    reader.setKeyExchange(false);
    reader.start();
    DocId note = share(new EncryptionChoice(true, Set.of()), reader);
    push(home, reader);
    List<Bytes> keys =
        read(
            home,
            (transaction, notes) ->
                reader.pendingCommits().get(0).missing().stream()
                    .map(transaction.merger()::key)
                    .toList());
    home.kill();
    reader.kill();
    reader.start();
    change(reader, (transaction, notes) -> keys.forEach(transaction.merger()::keepKey));
    assertArrivesProtected(reader, note);
  }

  @Test
  void givenStoredBlocksOfAnInterruptedMerge_whenTheirSenderIsAway_thenTheyWaitAndAreNotServed() {
    DocId note = share(reader);
    Cid head = head(home, note);
    var request =
        new MergeRequest(
            home.replica().collectionId(COLLECTION),
            note,
            head,
            home.id().toString(),
            home.replica().below(head));
    PolicyMerges.queue(reader.replica().database(), Runnable::run, InstantSource.system(), 1)
        .pending()
        .keep(request);
    PushLog push = home.pushLog(head, COLLECTION);
    home.kill();
    reader.kill();
    reader.start();
    SimulatedNode stranger = node("stranger");
    stranger.host().connect(reader.addresses());
    run(2);
    reader.repeat(push, stranger.id());
    run(90);
    assertThat(shows(reader, Principal.NODE, note)).isFalse();
    assertThat(stranger.replica().state().get(COLLECTION)).isEmpty();

    home.start();
    home.host().connect(reader.addresses());
    assertArrivesProtected(reader, note);
  }

  /** Revokes Bob's relationship at home, and then changes the note if {@code isUpdated}. */
  private void revokeBob(DocId note, boolean isUpdated) {
    revoke(note, BOB.did());
    if (isUpdated) {
      home.replica().update(OWNER, COLLECTION, note, "{\"text\":\"changed\"}");
    }
  }

  private void restore(SimulatedNode node, SimulatedDisk.Copy copy) {
    node.kill();
    node.disk().restore(copy);
    node.start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenARelayThatWasRestored_whenARelationshipIsRevoked_thenTheLastNodeFollows(
      boolean isUpdated) {
    SimulatedNode far = node("far");
    part(home, far);
    push(home, reader);
    push(reader, far);
    SimulatedDisk.Copy copy = reader.disk().copy();
    DocId note = share(reader, far);
    assertArrivesProtected(far, note);
    part(home, reader);
    restore(reader, copy);
    assertArrivesProtected(reader, note);
    network.join(home.name(), reader.name());
    home.host().connect(reader.addresses());

    revokeBob(note, isUpdated);
    run(90);

    assertThat(head(far, note)).isEqualTo(head(home, note));
    assertThat(shows(far, BOB, note)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenADeadRelayThatIsBypassed_whenARelationshipIsRevoked_thenTheLastNodeFollows(
      boolean isUpdated) {
    SimulatedNode far = node("far");
    push(home, reader);
    push(reader, far);
    DocId note = share(reader, far);
    assertArrivesProtected(far, note);
    reader.kill();
    push(home, far);

    revokeBob(note, isUpdated);
    run(20);

    assertThat(head(far, note)).isEqualTo(head(home, note));
    assertThat(shows(far, BOB, note)).isFalse();
  }

  @Test
  void givenARestoredOwnerWithATrustedTarget_whenLaterValuesReturn_thenTheRevocationPrecedesThem() {
    DocId note = share();
    home.replication().setReplicator(reader.asTarget(true));
    assertArrivesProtected(reader, note);
    SimulatedDisk.Copy copy = home.disk().copy();
    revokeBob(note, true);
    run(10);

    restore(home, copy);

    assertThat(
            network
                .schedule()
                .runUntil(() -> head(home, note).equals(head(reader, note)), Duration.ofMinutes(3)))
        .isTrue();
    assertThat(shows(home, BOB, note)).isFalse();
  }

  /** Returns the warnings that the nodes log during an action. */
  private static List<String> warnings(Runnable action) {
    var log = (Logger) LoggerFactory.getLogger("io.defradb.net");
    var lines = new ListAppender<ILoggingEvent>();
    Level former = log.getLevel();
    lines.start();
    log.addAppender(lines);
    log.setLevel(Level.WARN);
    try {
      action.run();
    } finally {
      log.detachAppender(lines);
      log.setLevel(former);
    }
    return lines.list.stream().map(ILoggingEvent::getMessage).toList();
  }

  @Test
  void givenARestoredOwner_whenOnlyAReaderKnowsOfARevocation_thenTheOwnerWarns() {
    DocId note = share(reader);
    push(home, reader);
    SimulatedDisk.Copy copy = home.disk().copy();
    revokeBob(note, true);
    run(10);

    assertThat(
            warnings(() -> {
              restore(home, copy);
              run(90);
            }))
        .anyMatch(line -> line.contains("Its revocations do not apply on this node"));
  }

  @Test
  void givenAPublicDocumentOfThisNode_whenAPeerMergesItsProtectedTwinIntoIt_thenTheNodeWarns() {
    reader.replica().create(ANONYMOUS, COLLECTION, "{\"text\":\"0\"}", EncryptionChoice.NONE);
    home.replica().update(OWNER, COLLECTION, share(reader), "{\"text\":\"secret\"}");

    assertThat(warnings(() -> push(home, reader)))
        .anyMatch(line -> line.contains("that the peer protects is public on this node"));
  }

  @Test
  void givenATargetThatIsNoLongerTrusted_whenARelationshipIsRevoked_thenItFollows() {
    DocId note = share();
    home.replication().setReplicator(reader.asTarget(true));
    assertArrivesProtected(reader, note);
    home.replication().setReplicator(reader.asTarget(false));
    run(20);

    revoke(note, BOB.did());
    run(20);

    assertThat(shows(reader, BOB, note)).isFalse();
    assertThat(shows(reader, OWNER, note)).isTrue();
  }

  @Test
  void givenAnEvictedDocument_whenARelationshipIsRevoked_thenItsKeeperFollows() {
    DocId note = share(reader);
    push(home, reader);
    assertArrivesProtected(reader, note);
    evictAtHome(note);

    revoke(note, BOB.did());
    run(20);

    assertThat(shows(reader, BOB, note)).isFalse();
  }

  @Test
  void givenAReaderThatIsAway_whenTheDocumentIsEvictedAfterARevocation_thenItStillLearnsOfIt() {
    SimulatedNode far = node("far");
    DocId note = share(reader, far);
    push(home, reader);
    transfer(Way.DOCUMENT_SYNC, home, far, List.of(note));
    assertArrivesProtected(far, note);
    run(20);
    far.kill();
    revoke(note, BOB.did());
    evictAtHome(note);

    far.start();
    far.host().connect(home.addresses());
    run(20);

    assertThat(shows(far, BOB, note)).isFalse();
  }

  private void evictAtHome(DocId note) {
    home.retention().set(COLLECTION, RetentionNodes.evictAfter(1, reader));
    assertThat(
            network
                .schedule()
                .runUntil(() -> !shows(home, Principal.NODE, note), Duration.ofMinutes(1)))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenARelayThatIsRevoked_thenItNoLongerReadsOrWritesAtTheNextNode(boolean isByEveryone) {
    SimulatedNode far = node("far");
    String actor = isByEveryone ? "*" : reader.did();
    DocId note = share(far);
    grant(note, actor);
    push(home, reader);
    push(reader, far);
    run(20);
    assertThat(shows(far, BOB, note)).isTrue();
    assertThat(shows(far, EVE, note)).isEqualTo(isByEveryone);
    push(home, far);
    push(far, reader);
    Cid before = head(reader, note);

    revoke(note, actor);
    run(20);
    home.replica().update(OWNER, COLLECTION, note, "{\"text\":\"later\"}");
    run(60);
    assertThat(head(far, note)).isEqualTo(head(home, note));
    assertThat(head(reader, note)).isEqualTo(before);

    reader.replica().update(Principal.NODE, COLLECTION, note, "{\"text\":\"forged\"}");
    run(60);
    List<Cid> heads = read(far, (it, notes) -> it.commits().tip(notes, note).orElseThrow().heads());
    assertThat(heads).containsExactly(head(home, note));
  }

  @Test
  void givenATrustedRelay_whenEveryoneMayReadForAWhile_thenLaterGrantsStillPassIt() {
    SimulatedNode far = node("far");
    home.replication().setReplicator(reader.asTarget(true));
    reader.replication().setReplicator(far.asTarget(true));
    DocId note = share();
    assertArrivesProtected(far, note);
    grant(note, "*");
    run(20);
    revoke(note, "*");
    run(20);
    assertThat(shows(far, EVE, note)).isFalse();

    grant(note, EVE.did());
    run(20);

    assertThat(shows(far, EVE, note)).isTrue();
  }

  @Test
  void givenARevokedRelayAsTheOnlyWay_whenAnotherRelationshipIsRevoked_thenTheNextNodeFollows() {
    SimulatedNode far = node("far");
    push(home, reader);
    push(reader, far);
    DocId note = share(reader, far);
    assertArrivesProtected(far, note);
    revoke(note, reader.did());
    run(20);

    revoke(note, BOB.did());
    run(20);

    assertThat(shows(far, BOB, note)).isFalse();
  }

  @Test
  void givenAnEvictedCopy_whenItReturns_thenItIsStillProtected() {
    DocId note = share(reader);
    push(home, reader);
    push(reader, home);
    reader.retention().set(COLLECTION, RetentionNodes.evictAfter(1, home));
    assertThat(
            network
                .schedule()
                .runUntil(() -> !shows(reader, Principal.NODE, note), Duration.ofMinutes(1)))
        .isTrue();
    reader.retention().set(COLLECTION, null);
    home.replica().update(OWNER, COLLECTION, note, "{\"text\":\"changed\"}");
    assertArrivesProtected(reader, note);
  }

  @Test
  void givenAReaderThatLostItsRight_whenRightsChange_thenItLearnsOnlyRevocations() {
    DocId note = share(reader);
    push(home, reader);
    revoke(note, reader.did());
    revoke(note, BOB.did());
    grant(note, EVE.did());
    run(20);
    assertThat(shows(reader, OWNER, note)).isTrue();
    assertThat(List.of(BOB, EVE)).noneMatch(principal -> shows(reader, principal, note));
  }

  @Test
  void
      givenCommitsWithoutTheRightToRead_whenTheyArrive_thenTheDocumentIsListedAsClosedUntilAGrant() {
    DocId note = share();
    Cid head = head(home, note);
    home.host().connect(reader.addresses());
    run(2);
    PushLog log = home.pushLog(head, COLLECTION);
    home.repeat(
        new PushLog(
            note,
            head,
            log.collectionId(),
            home.id(),
            log.block(),
            List.copyOf(home.replica().below(head).values())),
        reader.id());
    run(20);
    assertThat(List.of(ANONYMOUS, OWNER, BOB))
        .noneMatch(principal -> shows(reader, principal, note));
    assertThat(unknownRights(reader))
        .containsExactly(new UnknownRights(note, true, home.id().toString()));

    grant(note, reader.did());
    assertArrivesProtected(reader, note);
    assertThat(unknownRights(reader)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAPublicDocument_whenItsSenderLaterClaimsAnOwner_thenItStaysPublic(boolean isTrusted) {
    DocId open = create(ANONYMOUS, EncryptionChoice.NONE);
    home.replication().setReplicator(reader.asTarget(isTrusted));
    run(2);
    assertThat(shows(reader, ANONYMOUS, open)).isTrue();
    change(
        home,
        (transaction, notes) ->
            transaction.rights().put(notes, open, new DocumentRights(EVE.did(), ""), false));
    home.replication().setReplicator(reader.asTarget(true));
    home.replica().update(EVE, COLLECTION, open, "{\"text\":\"mine\"}");
    run(20);
    assertThat(head(reader, open)).isEqualTo(head(home, open));
    assertThat(shows(reader, ANONYMOUS, open)).isTrue();
    assertThat(unknownRights(reader)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "did:key:bob"})
  void givenADocumentOfThisNode_whenAPeerSendsItWithAnotherOwner_thenItsOwnerStays(String did) {
    DocId note =
        reader
            .replica()
            .create(new Principal(did), COLLECTION, "{\"text\":\"0\"}", EncryptionChoice.NONE);
    assertThat(share(reader)).isEqualTo(note);
    home.replication().setReplicator(reader.asTarget(true));
    run(20);
    assertThat(shows(reader, BOB, note)).isTrue();
    assertThat(shows(reader, OWNER, note)).isEqualTo(did.isEmpty());
    assertThat(shows(reader, ANONYMOUS, note)).isEqualTo(did.isEmpty());
  }

  @Test
  void givenASenderThatStatesNoRights_whenPublicDocumentsAreNotAllowed_thenTheCopyIsClosed() {
    SimulatedNode strict =
        node(
            "strict",
            new Replica.Protection(
                OWNER, ProtectedNotes.PROTECTION.text(), PublicDocuments.REJECTED));
    home.host().removeHandler(RightsExchange.PROTOCOL);
    DocId note = share(strict);
    push(home, strict);

    home.replica().update(OWNER, COLLECTION, note, "{\"text\":\"changed\"}");
    run(30);

    assertThat(head(strict, note)).isEqualTo(head(home, note));
    assertThat(shows(strict, ANONYMOUS, note)).isFalse();
    assertThat(shows(strict, EVE, note)).isFalse();
    assertThat(shows(strict, Principal.NODE, note)).isTrue();
    assertThat(unknownRights(strict))
        .containsExactly(new UnknownRights(note, true, home.id().toString()));
  }

  @Test
  void givenASenderThatStatesNoRights_whenItIsUpgraded_thenTheStoredCopyStaysPublicAndIsListed() {
    home.host().removeHandler(RightsExchange.PROTOCOL);
    DocId note = share(reader);
    push(home, reader);
    home.kill();
    home.start();
    home.replica().update(OWNER, COLLECTION, note, "{\"text\":\"changed\"}");
    run(30);
    assertThat(head(reader, note)).isEqualTo(head(home, note));
    assertThat(shows(reader, ANONYMOUS, note)).isTrue();
    assertThat(unknownRights(reader))
        .containsExactly(new UnknownRights(note, false, home.id().toString()));
  }
}
