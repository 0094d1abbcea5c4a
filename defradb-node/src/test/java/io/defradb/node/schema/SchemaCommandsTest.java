package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A team keeps its SDL in a file, and newcomers follow the manual of DefraDB 1.x. */
@Tag("slow")
class SchemaCommandsTest {
  @TempDir Path folder;
  private DefraNode node;
  private InProcessCli cli;

  @BeforeEach
  void start() throws IOException {
    node = DefraNode.start(TestNodes.inMemory(Files.createDirectory(folder.resolve("node"))));
    cli = BackedUpNode.cli(folder, node);
    Files.writeString(folder.resolve("schema.graphql"), "type User {\n  age: Int\n}\n");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenAFile_whenApplied_thenOnlyADryRunBeforeItFails() {
    InProcessCli.Ran before = cli.run("client schema apply --dry-run schema.graphql");
    assertThat(text(cli.run("client schema print"))).isEmpty();
    cli.run("client schema apply schema.graphql").ok();

    assertThat(before.exit()).isEqualTo(2);
    assertThat(text(before)).contains("Add the type User.");
    assertThat(text(cli.run("client schema apply --dry-run schema.graphql").ok()))
        .contains("No changes");
    assertThat(folder.resolve("schema.graphql")).hasContent(text(cli.run("client schema print")));
  }

  @Test
  void givenWholeTypesWithARemovedIndex_whenExtended_thenTheCommandFailsAndNamesIt() {
    cli.run(utf8("type User { age: Int @index }"), "client schema add -").ok();

    assertThat(cli.run("client schema add --extend -f schema.graphql").error())
        .contains("Remove the index User(age).");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "collection add -|type A { n: Int }|client schema add",
        "tx new||client tx create",
        "collection describe --collection-name User||`--name`",
        "schema add -|type A { on: Boolean @default(value: true) }|bool",
        "query -|{ User(filter: {age: {_geq: 1}}) { age } }|it is \\\"_ge\\\"",
        "query -|{ COUNT(User: {}) }|it is \\\"_count\\\"",
        "query -|mutation { add_User(input: {age: 1}) { age } }|it is \\\"create_User\\\""
      })
  void givenAFormOfVersion1_thenTheErrorHasOurSpelling(String command, String input, String ours) {
    cli.run("client schema apply schema.graphql").ok();

    InProcessCli.Ran ran =
        cli.run(utf8(Objects.requireNonNullElse(input, "")), "client " + command);

    assertThat(text(ran) + ran.err()).contains("DefraDB 1.x", ours);
  }

  private static String text(InProcessCli.Ran ran) {
    return new String(ran.out(), StandardCharsets.UTF_8);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
