package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.CURRENT;
import static io.defradb.node.release.NodeProgram.RELEASE_0_1_0;
import static io.defradb.node.release.NodeProgram.RELEASE_0_3_0;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build exchanges documents with the real program of each release, as the sender and as the
 * receiver. The tests of one pair share its nodes, and have types of their own.
 */
@Tag("slow")
@Tag("long")
@ParameterizedClass(name = "from {0} to {1}")
@MethodSource("pairs")
record ReleasedPeersTest(NodeProgram sending, NodeProgram receiving) {
  private static final String FIELDS = "name text count";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static NodeProcess sender;
  private static NodeProcess receiver;
  private static String policy;

  enum Link {
    REPLICATOR,
    SUBSCRIPTION
  }

  static Stream<Arguments> pairs() {
    return NodeProgram.releasesFrom(RELEASE_0_1_0).stream()
        .flatMap(release -> Stream.of(arguments(release, CURRENT), arguments(CURRENT, release)));
  }

  @BeforeParameterizedClassInvocation
  static void start(NodeProgram sending, NodeProgram receiving) throws Exception {
    Path pair = folder.resolve(sending + "-" + receiving);
    sender = new NodeProcess(sending, pair.resolve("sender"));
    receiver = new NodeProcess(receiving, pair.resolve("receiver"));
    sender.start("--document-acp-type", "local", "--kms", "pubsub");
    startReceiver();
    policy = Staff.addPolicy(sender);
    assertThat(Staff.addPolicy(receiver)).isEqualTo(policy);
  }

  private static void startReceiver() throws Exception {
    receiver.start("--document-acp-type", "local", "--kms", "pubsub", "--peers", sender.address());
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    sender.close();
    receiver.close();
  }

  @ParameterizedTest
  @EnumSource
  void givenCreatesUpdatesAndDeletes_whenSent_thenBothNodesAreEqual(Link link) throws Exception {
    String type = addType("Plain" + link, "");
    String first = sender.create(NOBODY, type, "name:'first',text:'a',count:1");
    connect(link, sender, receiver, type, first);

    sender.create(NOBODY, type, "name:'second',text:'b',count:2");
    String deleted = sender.create(NOBODY, type, "name:'deleted',text:'c',count:3");
    sender.update(NOBODY, type, first, "text:'changed',count:10");
    sender.update(NOBODY, type, first, "count:-4");
    delete(type, deleted);

    both().awaitEqual(NOBODY, type, FIELDS, "first changed 7", "second b 2");
  }

  @ParameterizedTest
  @EnumSource
  void givenConcurrentUpdates_whenSentBothWays_thenOneValueWinsAndIncrementsAddUp(Link link)
      throws Exception {
    String type = addType("Concurrent" + link, "");
    String docId = sender.create(NOBODY, type, "name:'first',text:'a',count:1");
    connect(link, sender, receiver, type, docId);
    both().awaitRows(NOBODY, type, FIELDS, "first a 1");

    // The later write loses only if the two are concurrent.
    receiver.update(NOBODY, type, docId, "text:'z',count:10");
    sender.update(NOBODY, type, docId, "text:'b',count:100");
    connect(link, receiver, sender, type, docId);

    both().awaitEqual(NOBODY, type, FIELDS, "first z 111");
  }

  @ParameterizedTest
  @EnumSource
  void givenChangesDuringAnAbsence_whenTheReceiverReturns_thenItCatchesUp(Link link)
      throws Exception {
    String type = addType("Missed" + link, "");
    String first = sender.create(NOBODY, type, "name:'first',text:'a',count:1");
    connect(link, sender, receiver, type, first);
    String deleted = sender.create(NOBODY, type, "name:'deleted',text:'c',count:3");
    both().awaitRows(NOBODY, type, FIELDS, "first a 1", "deleted c 3");

    receiver.stop();
    String created = sender.create(NOBODY, type, "name:'second',text:'b',count:2");
    for (int i = 0; i < 20; i++) {
      sender.update(NOBODY, type, first, "count:1");
    }
    delete(type, deleted);
    startReceiver();

    if (link == Link.SUBSCRIPTION && sending == RELEASE_0_1_0) {
      // This release cannot list its documents, so a new one arrives with its next change.
      touchUntilReceived(sender, receiver, type, created);
    }
    both().awaitEqual(NOBODY, type, FIELDS, "first a 21", "second b 2");
  }

  @ParameterizedTest
  @EnumSource
  void givenEncryptedDocuments_whenSent_thenTheReceiverGetsTheirKeys(Link link) throws Exception {
    String type = addType("Encrypted" + link, "");
    connect(
        link, sender, receiver, type, sender.create(NOBODY, type, "name:'open',text:'a',count:1"));

    String create = "mutation{create_" + type + "(%s,input:{name:'%s',text:'b',count:2}){_docID}}";
    String whole =
        sender.graphql(create.formatted("encrypt:true", "whole")).findValue("_docID").asText();
    sender.graphql(create.formatted("encryptFields:[text]", "field"));
    sender.update(NOBODY, type, whole, "text:'changed',count:3");

    both().awaitEqual(NOBODY, type, FIELDS, "open a 1", "whole changed 5", "field b 2");
  }

  @ParameterizedTest
  @EnumSource
  void givenProtectedDocuments_whenOneIsSharedWithTheReceiver_thenItGetsWhatTheSenderAllows(
      Link link) throws Exception {
    String type = addType("Protected" + link, policy);
    connect(
        link, sender, receiver, type, sender.create(NOBODY, type, "name:'open',text:'a',count:1"));

    sender.create(ANN, type, "name:'private',text:'b',count:2");
    String shared = sender.create(ANN, type, "name:'shared',text:'c',count:3");
    sender.relate(ANN, "POST", type, shared, "colleague", receiver.did());
    sender.update(ANN, type, shared, "count:1");

    if (link == Link.REPLICATOR && sending == RELEASE_0_1_0) {
      // This release trusts the target of every replicator.
      both().awaitEqual(ANN, type, FIELDS, "open a 1", "private b 2", "shared c 4");
    } else {
      Replicas.on(receiver).awaitRows(ANN, type, FIELDS, "open a 1", "shared c 4");
    }
    if (sending.isAtLeast(RELEASE_0_3_0) && receiving.isAtLeast(RELEASE_0_3_0)) {
      both().awaitRows(NOBODY, type, FIELDS, "open a 1");
    }
  }

  private static Replicas both() {
    return Replicas.on(sender, receiver);
  }

  private static String addType(String name, String directive) throws Exception {
    String sdl =
        "type %s %s {name: String text: String count: Int @crdt(type: pncounter) probe: Int}";
    sender.addSchema(sdl.formatted(name, directive));
    receiver.addSchema(sdl.formatted(name, directive));
    return name;
  }

  private static void delete(String type, String docId) throws Exception {
    sender.graphql("mutation{delete_" + type + "(docID:'" + docId + "'){_docID}}");
  }

  /** Lets changes flow from one node to the other, beginning with a public document. */
  private static void connect(
      Link link, NodeProcess from, NodeProcess to, String type, String docId) throws Exception {
    if (link == Link.REPLICATOR) {
      from.replicateTo(to, type, false);
    } else {
      to.send("POST", "/p2p/collections", "['" + type + "']");
      touchUntilReceived(from, to, type, docId); // the sender does not know of the subscriber yet
    }
  }

  private static void touchUntilReceived(
      NodeProcess from, NodeProcess to, String type, String docId) {
    long probe = System.nanoTime() & Integer.MAX_VALUE;
    Replicas.eventually(() -> {
      from.update(NOBODY, type, docId, "probe:" + probe);
      assertThat(Replicas.rows(to, NOBODY, type, "_docID probe")).contains(docId + " " + probe);
    });
  }
}
