package io.defradb.node.fleet;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.Principal;
import io.defradb.client.DefraClient;
import io.defradb.crypto.KeyType;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberStatus;
import io.defradb.node.ApplicationNodes;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import io.defradb.objects.Conflict;
import io.defradb.objects.Id;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.Watch;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins embedded databases to a fleet whose hubs are real nodes. */
@Tag("long")
class EmbeddedFleetTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Task { id: String site: String status: String }
        type Diary @policy(id: "diaries", resource: "diary") { text: String }
      policies:
        diaries:
          name: diaries
          resources:
            diary:
              permissions: {read: {expr: owner + reader}, update: {expr: owner}, delete: {expr: owner}}
              relations: {owner: {types: [actor]}, reader: {types: [actor]}}
      flows:
        - {collection: Task, direction: both, filter: "site = ${label.site}"}
        - {collection: Diary, direction: both}
      """;

  record Task(@Id String id, String site, String status) {}

  record Diary(String text) {}

  private final Map<String, Integer> ports = new HashMap<>();
  private final Map<String, DefraNode> hubs = new HashMap<>();
  @TempDir private Path root;
  private EmbeddedDatabase device;

  @BeforeEach
  void start() throws IOException {
    startHub("hub-a", null)
        .fleet()
        .apply(YAML, 0, Principal.ANONYMOUS, Confirmation.REQUIRED_IF_KNOWN);
    device = EmbeddedDatabase.open(root.resolve("device"));
  }

  @AfterEach
  void close() {
    device.close();
    hubs.values().forEach(DefraNode::close);
  }

  private DefraNode startHub(String name, String token) throws IOException {
    ports.putIfAbsent(name, FreePorts.next());
    NodeConfig config = TestNodes.networked(root.resolve(name), 0, ports.get(name), List.of());
    hubs.put(name, ApplicationNodes.start(TestNodes.protecting(config), token));
    return hubs.get(name);
  }

  private DefraNode hub() {
    return hubs.get("hub-a");
  }

  private Invitation invite(String name, String role, Duration lifetime) {
    Map<String, String> labels = role.isEmpty() ? Map.of("site", "north") : Map.of();
    return hub()
        .fleet()
        .invite(
            new Invitation.Request(name, role, labels, 1, lifetime, ""),
            Confirmation.REQUIRED_IF_KNOWN);
  }

  private String token(String name) {
    return invite(name, "", Duration.ofHours(1)).token();
  }

  private static TypedCollection<Task> tasks(DefraNode node) {
    return DefraClient.connect(node.url().toString()).collection(Task.class);
  }

  private MemberStatus statusAtHub(String name) {
    return hub().fleet().status().orElseThrow().members().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void reopen() {
    device.close();
    device = EmbeddedDatabase.open(root.resolve("device"));
  }

  @Test
  void givenATypeWithObjects_whenTheDatabaseJoins_thenItsFlowsAreExchangedAndTheHubShowsIt()
      throws Exception {
    TypedCollection<Task> local = device.collection(Task.class);
    Task own = local.save(new Task("a", "north", "open"));
    Task outside = local.save(new Task("b", "west", "open"));
    Task assigned = tasks(hub()).save(new Task("c", "north", "open"));
    Task foreign = tasks(hub()).save(new Task("d", "south", "open"));
    var watched = new AtomicReference<List<Task>>();
    var state = new AtomicReference<SyncStatus.State>();

    try (Watch watch = local.orderBy(Task::id).watch(watched::set);
        Sync sync = device.sync().join(token("pump")).start()) {
      assertThat(device.collectionNames()).containsExactly("Diary", "Task");
      sync.onStatus(status -> state.set(status.state()));
      assertThatThrownBy(() -> sync.awaitSynced(PATIENCE)).hasMessageContaining("outside_filter");
      assertThat(sync.acknowledge(sync.undelivered()))
          .singleElement()
          .matches(it -> it.count() == 1);
      sync.awaitSynced(PATIENCE);

      assertThat(local.list()).containsExactlyInAnyOrder(own, outside, assigned);
      assertThat(tasks(hub()).list()).containsExactlyInAnyOrder(own, assigned, foreign);
      assertThat(sync.addresses()).isEmpty();
      await().atMost(PATIENCE).until(watched::get, List.of(own, outside, assigned)::equals);
      await().atMost(PATIENCE).until(state::get, SyncStatus.State.SYNCED::equals);
      await().atMost(PATIENCE).until(() -> statusAtHub("pump").state() == MemberStatus.State.OK);
      assertThat(statusAtHub("pump").peerId()).isEqualTo(sync.peerId());
      assertThat(statusAtHub("pump").report().freeDiskBytes()).isPositive();
      assertThat(statusAtHub("pump").report().notes())
          .singleElement()
          .asString()
          .contains("Task", "new DocIDs");
    }
    reopen();
    try (Sync sync = device.sync().start()) {
      assertThat(sync.status().warnings()).singleElement().asString().contains("new DocIDs");
    }
  }

  @Test
  void givenAMember_whenItRestartsWhileTheHubIsOffline_thenItWritesAndLaterCatchesUp()
      throws Exception {
    String token = token("pump");
    try (Sync sync = device.sync().join(token).start()) {
      device.collection(Task.class).save(new Task("a", "north", "open"));
      sync.awaitSynced(PATIENCE);
    }
    tasks(hub()).save(new Task("a", "north", "passed"));
    hub()
        .fleet()
        .apply(
            YAML.replace("schema: |", "schema: |\n  type Alarm { text: String }")
                + "  - {collection: Alarm, direction: down}\n",
            0,
            Principal.ANONYMOUS,
            Confirmation.REQUIRED_IF_KNOWN);
    DefraClient.connect(hub().url().toString())
        .graphql("mutation { create_Alarm(input: {text: \"fire\"}) { text } }", Map.of());
    hub().close();
    reopen();
    TypedCollection<Task> local = device.collection(Task.class);
    local.save(new Task("a", "north", "failed"));
    BlockingQueue<Conflict<Task>> conflicts = new LinkedBlockingQueue<>();

    try (Watch watch = local.onConflict(conflicts::add);
        Sync sync = device.sync().join(token).start()) {
      assertThat(sync.status())
          .returns(SyncStatus.State.OFFLINE, SyncStatus::state)
          .returns(1, SyncStatus::pending);
      local.save(new Task("b", "north", "open"));
      await().atMost(PATIENCE).until(() -> !sync.status().problems().isEmpty());
      assertThat(sync.status().problems()).extracting(SyncProblem::peer).containsExactly("hub-a");
      assertThatThrownBy(() -> sync.awaitSynced(Duration.ZERO)).hasMessageContaining("hub-a: ");

      startHub("hub-a", null);
      sync.awaitSynced(PATIENCE);

      assertThat(device.execute("{ Alarm { text } }").json()).contains("fire");
      assertThat(tasks(hub()).list()).hasSize(2).containsExactlyInAnyOrderElementsOf(local.list());
      assertThat(conflicts.poll(1, TimeUnit.MINUTES).fields()).containsExactly("status");
    }
  }

  @Test
  void givenAnOlderCopyOfAMember_whenTheSyncIsAwaited_thenItsLaterWritesHaveReturned()
      throws Exception {
    Path folder = root.resolve("device");
    Path copy = root.resolve("copy");
    device.sync().join(token("pump")).start().awaitSynced(PATIENCE);
    device.close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(folder.relativize(file)));
      }
    }
    reopen();
    for (int i = 0; i < 200; i++) {
      device.collection(Task.class).save(new Task("t" + i, "north", "open"));
    }
    device.sync().start().awaitSynced(PATIENCE);
    device.close();

    device = EmbeddedDatabase.open(copy);
    device.sync().start().awaitSynced(PATIENCE);

    assertThat(device.collection(Task.class).count()).isEqualTo(200);
  }

  @Test
  void givenATruncationOfATypeThatFlowsDown_whenTheSyncIsAwaited_thenItsDocumentsHaveReturned()
      throws Exception {
    Sync sync = device.sync().join(token("pump")).start();
    tasks(hub()).save(new Task("a", "north", "open"));
    sync.awaitSynced(PATIENCE);

    assertThat(device.retention().truncate("Task", true)).isOne();
    sync.awaitSynced(PATIENCE);

    assertThat(device.collection(Task.class).count()).isOne();
  }

  @Test
  void givenTwoHubs_whenTheConnectedHubStops_thenTheOtherHasAllDocuments() throws Exception {
    startHub("hub-b", invite("hub-b", "hub", Duration.ofHours(1)).token());
    try (Sync sync = device.sync().join(token("pump")).start()) {
      Task first = device.collection(Task.class).save(new Task("a", "north", "open"));
      sync.awaitSynced(PATIENCE);
      String used = sync.status().peers().get(0);
      hubs.remove(hub().peerAddresses().get(0).endsWith(used) ? "hub-a" : "hub-b").close();
      Task second = device.collection(Task.class).save(new Task("b", "north", "open"));

      sync.awaitSynced(PATIENCE);

      assertThat(tasks(hubs.values().iterator().next()).list())
          .containsExactlyInAnyOrder(first, second);
    }
  }

  @Test
  void givenAMemberWhoseHubIsDead_whenItGetsATokenOfAHubThatItDoesNotKnow_thenItsBacklogArrives()
      throws Exception {
    try (Sync sync = device.sync().join(token("pump")).start()) {
      sync.awaitSynced(PATIENCE);
    }
    Task waiting = device.collection(Task.class).save(new Task("a", "north", "open"));
    DefraNode second = startHub("hub-b", invite("hub-b", "hub", Duration.ofHours(1)).token());
    hubs.remove("hub-a").close();
    var request =
        new Invitation.Request("pump", "", Map.of("site", "north"), 1, Duration.ofHours(1), "");

    try (Sync sync =
        device
            .sync()
            .join(second.fleet().invite(request, Confirmation.REQUIRED_IF_KNOWN).token())
            .start()) {
      sync.awaitSynced(PATIENCE);
    }

    assertThat(tasks(second).list()).containsExactly(waiting);
  }

  @Test
  void givenAnUnusableToken_whenJoining_thenTheErrorNamesTheCauseAndAnotherTokenWorks()
      throws Exception {
    Invitation brief = invite("late", "", Duration.ofSeconds(1));
    String used = token("first");
    try (EmbeddedDatabase first = EmbeddedDatabase.builder().open()) {
      first.sync().join(used).start().awaitSynced(PATIENCE);
    }
    await().until(() -> Instant.now().isAfter(brief.expiry()));

    Map.of(
            used.substring(0, 40),
            "incomplete or damaged",
            used,
            "used up",
            brief.token(),
            "has expired",
            invite("hub-b", "hub", Duration.ofHours(1)).token(),
            "is for a hub")
        .forEach((token, cause) ->
            assertThatThrownBy(() -> device.sync().join(token).start().awaitSynced(PATIENCE))
                .hasMessageContaining(cause)
                .hasMessageNotContaining(token));

    assertThatThrownBy(() -> device.sync().start()).hasMessageContaining("needs a peer");
    device.sync().join(token("pump")).start().awaitSynced(PATIENCE);
  }

  @Test
  void givenAMember_thenItSyncsNeitherWithOtherPeersNorWithOtherKeysNorAfterItsRevocation()
      throws Exception {
    try (Sync sync = device.sync().join(token("pump")).start()) {
      sync.awaitSynced(PATIENCE);
    }
    device.close();
    try (EmbeddedDatabase other =
        EmbeddedDatabase.builder()
            .directory(root.resolve("device"))
            .signingKey(HexFormat.of().parseHex("5e".repeat(32)))
            .open()) {
      assertThatThrownBy(() -> other.sync().start()).hasMessageContaining("with other keys");
    }
    reopen();

    assertThatThrownBy(() -> device.sync().listen("/ip4/127.0.0.1/tcp/0").push("Task").start())
        .hasMessageContaining("start the sync without peers");
    assertThatThrownBy(() -> device.sync().with(hub().peerAddresses().get(0)).push("Task").start())
        .hasMessageContaining("start the sync without peers");

    hub().fleet().revoke("pump", false, Confirmation.REQUIRED_IF_KNOWN);
    device.collection(Task.class).save(new Task("a", "north", "open"));
    try (Sync sync = device.sync().start()) {
      assertThatThrownBy(() -> sync.awaitSynced(PATIENCE))
          .hasMessageContaining("revoked")
          .extracting(error -> ((DefraException) error).code())
          .isEqualTo(ErrorCode.FORBIDDEN);
    }
    assertThat(tasks(hub()).count()).isZero();
  }

  @Test
  void givenAProtectedType_whenAMemberWithoutASigningKeyWrites_thenOnlyThatMemberReads()
      throws Exception {
    TypedCollection<Diary> diaries = device.collection(Diary.class);
    var watched = new AtomicReference<List<Diary>>();
    try (Watch watch = diaries.watch(watched::set);
        EmbeddedDatabase neighbour = EmbeddedDatabase.builder().open();
        Sync sync = device.sync().join(token("pump")).start()) {
      sync.awaitSynced(PATIENCE);
      diaries.save(new Diary("secret"));
      sync.awaitSynced(PATIENCE);
      neighbour.sync().join(token("valve")).start().awaitSynced(PATIENCE);

      await().atMost(PATIENCE).until(watched::get, List.of(new Diary("secret"))::equals);
      assertThat(TestNodes.graphql(hub(), "{ Diary { text } }")).contains("\"Diary\":[]");
      assertThat(neighbour.collection(Diary.class).list()).isEmpty();
    }
    reopen();
    assertThat(device.collection(Diary.class).list()).containsExactly(new Diary("secret"));
  }

  @Test
  void givenAMemberWithASigningKey_whenItIsOpenedWithoutTheKey_thenItCreatesNoPublicDiary()
      throws Exception {
    device.close();
    device =
        EmbeddedDatabase.builder()
            .directory(root.resolve("device"))
            .signingKey(HexFormat.of().parseHex("5e".repeat(32)))
            .open();
    device.sync().join(token("pump")).start().awaitSynced(PATIENCE);

    reopen();

    assertThatThrownBy(() -> device.collection(Diary.class).save(new Diary("secret")))
        .hasMessageContaining("would be public");
    device.collection(Task.class).save(new Task("a", "north", "open"));
  }

  @Test
  void givenGrantsAndRevocationsAtTheHub_whenTheSyncIsAwaited_thenEachIsInEffect()
      throws Exception {
    Person ann = Person.make(KeyType.SECP256K1);
    String created = ann.graphql(hub(), "mutation{create_Diary(input:{text:'secret'}){_docID}}");
    String grant =
        "{'CollectionName':'Diary','DocID':'%s','Relation':'reader','TargetActor':'*'}"
            .formatted(new ObjectMapper().readTree(created).findValue("_docID").asText())
            .replace('\'', '"');
    try (Sync sync = device.sync().join(token("pump")).start()) {
      for (int i = 0; i < 20; i++) {
        boolean isGranted = i % 2 == 0;
        ann.sendRequest(
            hub(), isGranted ? "POST" : "DELETE", "/api/v0/acp/document/relationship", grant);
        sync.awaitSynced(PATIENCE);
        assertThat(device.execute("{ Diary { text } }").json().contains("secret"))
            .isEqualTo(isGranted);
      }
    }
  }

  @Test
  void givenAFlowOfUsedDocuments_whenMissingOnesAreRequested_thenThoseWithinTheFilterArrive()
      throws Exception {
    hub()
        .fleet()
        .apply(
            YAML.replace("collection: Task,", "collection: Task, documents: used,"),
            0,
            Principal.ANONYMOUS,
            Confirmation.REQUIRED_IF_KNOWN);
    Task byKey = tasks(hub()).save(new Task("a", "north", "open"));
    Task byDocId = tasks(hub()).save(new Task("b", "north", "open"));
    tasks(hub()).save(new Task("c", "south", "open"));
    tasks(hub()).save(new Task("d", "north", "open"));
    String docId =
        DefraClient.connect(hub().url().toString())
            .graphql("{ Task(filter: {id: {_eq: \"b\"}}) { _docID } }", Map.of())
            .findValue("_docID")
            .asText();
    try (Sync sync = device.sync().join(token("pump")).start()) {
      sync.awaitSynced(PATIENCE);
      TypedCollection<Task> local = device.collection(Task.class);

      assertThat(local.get("c")).isEmpty();
      assertThat(local.get("a")).isEmpty();
      device.execute("{ Task(docID: [\"malformed\", \"" + docId + "\"]) { id } }");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(local.list()).containsExactlyInAnyOrder(byKey, byDocId));
    }
  }
}
