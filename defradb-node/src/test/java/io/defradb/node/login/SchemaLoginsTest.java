package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.http.audit.AuditSettings;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for schemas, with an API key that may only read. */
@Tag("slow")
class SchemaLoginsTest {
  @Test
  void givenAKeyThatReads_thenItFindsDriftAndAnotherNodePullsWithIt(@TempDir Path folder)
      throws Exception {
    try (var node =
            new LoginNode(
                Files.createDirectory(folder.resolve("a")), AuditSettings.Level.values()[0]);
        var other =
            DefraNode.start(TestNodes.inMemory(Files.createDirectory(folder.resolve("b"))))) {
      node.owner.ok("POST", "/schema/apply", "type Item { n: Int @default(int: 1) }");
      node.owner.ok("PUT", "/roles/viewer", "{'read':['*']}");
      String key = node.key("ci", "viewer").get("key").asText();
      InProcessCli puller =
          BackedUpNode.cli(folder, other).with("SSL_CERT_FILE", node.authorityFile.toString());
      InProcessCli ci = puller.with("DEFRA_TOKEN", key);
      String apply = "client --url " + node.url() + " schema apply schema.graphql";

      Files.writeString(folder.resolve("schema.graphql"), "type Item { n: Int @default(int: 1) }");
      assertThat(ci.run(apply + " --dry-run").exit()).isZero();
      Files.writeString(folder.resolve("schema.graphql"), "type Item { n: Int @default(int: 2) }");
      assertThat(ci.run(apply + " --dry-run").exit()).isEqualTo(2);
      assertThat(ci.run(apply).error()).contains("schema-change");

      String pull = "client schema pull " + node.url();
      assertThat(puller.run(pull).error()).contains("DEFRA_PEER_TOKEN");
      puller = puller.with("DEFRA_PEER_TOKEN", key);
      assertThat(puller.run(pull).ok().json().get("Omitted")).isEmpty();
      puller.run("client schema apply schema.graphql").ok();
      assertThat(puller.run(pull).ok().json().get("Omitted").toString())
          .contains("the default of Item.n");
    }
  }
}
