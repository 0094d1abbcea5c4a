package io.defradb.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands on a terminal, which the program {@code script} of Linux makes. */
@Tag("slow")
class TerminalTest {
  private static final Path SCRIPT = Path.of("/usr/bin/script");
  private static final String COLOUR = "\u001b[";

  @TempDir Path folder;

  @Test
  void givenATerminal_whenTheLogGoesToAFile_thenTheFileHasNoColours() throws Exception {
    assumeTrue(Files.exists(SCRIPT) && Files.exists(Path.of("/proc/self")));
    assertThat(onTerminal("")).contains("generated peer key").contains(COLOUR);
    assertThat(onTerminal("2>node.log")).doesNotContain("generated peer key");
    assertThat(folder.resolve("node.log"))
        .content()
        .contains("generated peer key")
        .doesNotContain(COLOUR);
  }

  private String onTerminal(String redirection) throws IOException, InterruptedException {
    String java = String.join(" ", JavaCommand.of());
    String command = java + " io.defradb.cli.Main --rootdir keys keyring generate " + redirection;
    var builder = new ProcessBuilder(SCRIPT.toString(), "-qec", command, "/dev/null");
    builder.directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("DEFRA_KEYRING_SECRET", "s");
    Process process = builder.start();
    process.getOutputStream().close();
    String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(shown).isZero();
    return shown;
  }
}
