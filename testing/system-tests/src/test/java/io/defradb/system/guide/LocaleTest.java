package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command without a locale, as in cron, a container or an ssh session. */
@Tag("slow")
class LocaleTest {
  private static final String NO_LOCALE = "unset LANG LC_ALL LC_CTYPE\n";

  @TempDir Path home;

  @Test
  void givenNoLocale_whenTextIsTypedAndFilesAreNamed_thenBothAreUtf8() throws Exception {
    try (var newcomer = new Newcomer(home)) {
      String url = " --url 127.0.0.1:" + newcomer.port;
      script(
          "start",
          "mkdir Büro; export DEFRA_KEYRING_SECRET=schlüssel",
          "exec defradb start --rootdir Büro/node --no-p2p" + url);
      script(
          "client",
          "cd Büro",
          "defradb client schema add 'type User { name: String }'" + url,
          "echo '{\"name\": \"Åsa\"}' >Åsa.json",
          "defradb client collection create --name User -f Åsa.json" + url,
          "defradb client collection create --name User '{\"name\": \"Müller\"}'" + url,
          "defradb client backup export $PWD/Bücher.json" + url,
          "cat Bücher.json");

      newcomer.start("bash start.sh");

      assertThat(newcomer.succeed("bash client.sh").out())
          .contains("\"name\":\"Åsa\"", "\"name\":\"Müller\"");
    }
  }

  /** Runs a script from a file, because arguments are encoded in the test's own locale. */
  private void script(String name, String... lines) throws Exception {
    Files.writeString(home.resolve(name + ".sh"), NO_LOCALE + String.join("\n", lines) + "\n");
  }
}
