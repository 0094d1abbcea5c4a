package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.CURRENT;
import static io.defradb.node.release.NodeProgram.RELEASE_0_2_0;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Trusted replicators carry protected documents between this build and the program of a release.
 */
@Tag("slow")
@Tag("long")
class ReleasedTrustTest {
  private static final String TYPE = "Employee";
  private static final String FIELDS = "name salary";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static Stream<Arguments> pairsWithRights() {
    return NodeProgram.releasesFrom(RELEASE_0_2_0).stream()
        .flatMap(release -> Stream.of(arguments(release, CURRENT), arguments(CURRENT, release)));
  }

  @ParameterizedTest
  @MethodSource("pairsWithRights")
  void givenAProtectedField_whenRightsChangeAtTheSender_thenTheReceiverEnforcesThem(
      NodeProgram sending, NodeProgram receiving) throws Exception {
    try (var sender = new NodeProcess(sending, folder.resolve("sender"));
        var receiver = new NodeProcess(receiving, folder.resolve("receiver"))) {
      String docId = sendDocument(sender, receiver, Staff.SALARY);
      Replicas both = Replicas.on(sender, receiver);
      both.awaitEqual(ANN, TYPE, FIELDS, "Cy 7000");
      both.awaitRows(BOB, TYPE, FIELDS);

      sender.relate(ANN, "POST", TYPE, docId, "colleague", BOB.did());
      both.awaitRows(BOB, TYPE, FIELDS, "Cy null");

      sender.relate(ANN, "DELETE", TYPE, docId, "colleague", BOB.did());
      both.awaitRows(BOB, TYPE, FIELDS);
    }
  }

  @ParameterizedTest
  @CsvSource({"RELEASE_0_1_1,CURRENT", "CURRENT,RELEASE_0_1_1"})
  void givenAReleaseThatReplicatesNoRights_whenADocumentIsSent_thenItsCopyIsPublic(
      NodeProgram sending, NodeProgram receiving) throws Exception {
    try (var sender = new NodeProcess(sending, folder.resolve("sender"));
        var receiver = new NodeProcess(receiving, folder.resolve("receiver"))) {
      sendDocument(sender, receiver, "salary: Int");

      Replicas.on(sender, receiver).awaitEqual(ANN, TYPE, FIELDS, "Cy 7000");
      Replicas.on(sender).awaitRows(BOB, TYPE, FIELDS);
      Replicas.on(receiver).awaitRows(BOB, TYPE, FIELDS, "Cy 7000");
    }
  }

  private static String sendDocument(NodeProcess sender, NodeProcess receiver, String salaryField)
      throws Exception {
    for (NodeProcess node : List.of(sender, receiver)) {
      node.start("--document-acp-type", "local");
      node.addSchema(
          "type %s %s {name: String %s}".formatted(TYPE, Staff.addPolicy(node), salaryField));
    }
    String docId = sender.create(ANN, TYPE, "name:'Cy',salary:7000");
    sender.replicateTo(receiver, TYPE, true);
    return docId;
  }
}
