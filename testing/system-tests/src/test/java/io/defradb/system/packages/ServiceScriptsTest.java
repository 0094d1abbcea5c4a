package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scripts of the Linux packages, on a machine with systemd. Folders of the system are replaced
 * by others, and its commands by scripts that record their arguments.
 */
class ServiceScriptsTest {
  private static final Path SCRIPTS =
      Path.of(System.getProperty("defradb.home", "../.."))
          .resolve("tools/distribution/src/linux/control");

  @TempDir Path folder;

  @BeforeEach
  void prepare() throws Exception {
    Files.createDirectories(folder.resolve("etc/defradb"));
    Files.createDirectories(folder.resolve("run/systemd/system"));
    Files.createDirectories(folder.resolve("bin"));
    Files.createFile(folder.resolve("calls"));
    command("getent", "exit 0");
    command("install", "echo \"$*\" >>\"" + folder + "/installed\"");
    command(
        "systemctl",
        "echo \"$*\" >>\"" + folder + "/calls\"; [ \"$2\" != is-enabled ] || exit $DISABLED");
  }

  private void command(String name, String script) throws Exception {
    Path file = Files.writeString(folder.resolve("bin").resolve(name), "#!/bin/sh\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /** Runs a script as the package manager does, and returns the last call of systemctl. */
  private String run(String script, String arguments, boolean isEnabled) throws Exception {
    String text =
        Files.readString(SCRIPTS.resolve(script))
            .replace("/etc/", folder + "/etc/")
            .replace("/var/", folder + "/var/")
            .replace("/run/", folder + "/run/");
    var command = new ArrayList<>(List.of("sh", "-c", text, script));
    command.addAll(List.of(arguments.split(" ")));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("PATH", folder.resolve("bin") + ":", (path, own) -> own + path);
    builder.environment().put("DISABLED", isEnabled ? "0" : "1");
    Process process = builder.start();
    process.getInputStream().transferTo(System.out);
    assertThat(process.waitFor()).isZero();
    List<String> calls = Files.readAllLines(folder.resolve("calls"));
    return calls.isEmpty() ? "" : calls.get(calls.size() - 1);
  }

  @ParameterizedTest
  @CsvSource({
    "postinst, configure, false, enable --now defradb", // Debian: first installation
    "postinst, configure 0.1.0, true, restart defradb", // upgrade, or again after a removal
    "postinst, configure 0.1.0, false, try-restart defradb",
    "postinst, 1, false, preset defradb", // RPM: first installation
    "postinst, 2, true, try-restart defradb", // upgrade
    "prerm, remove, true, stop defradb",
    "prerm, upgrade 0.2.0, true, ''",
    "prerm, 0, true, disable --now defradb",
    "prerm, 1, true, ''",
    "postrm, remove, true, daemon-reload",
  })
  void givenAPackageManager_whenItRunsAScript_thenTheServiceIsInTheRightState(
      String script, String arguments, boolean isEnabled, String expected) throws Exception {
    assertThat(run(script, arguments, isEnabled)).isEqualTo(expected);
  }

  @Test
  void givenNoSystemd_whenThePackageIsInstalled_thenItsUserGetsFoldersForDataAndBackups()
      throws Exception {
    Files.delete(folder.resolve("run/systemd/system"));
    assertThat(run("postinst", "configure", false)).isEmpty();
    String owned = "-d -o defradb -g defradb -m 700 " + folder;
    assertThat(Files.readAllLines(folder.resolve("installed")))
        .containsExactly(owned + "/var/lib/defradb", owned + "/var/backups/defradb");
  }

  @Test
  void givenANodeThatCannotStart_whenThePackageIsInstalled_thenTheInstallationSucceeds()
      throws Exception {
    command("systemctl", "echo \"$*\" >>\"" + folder + "/calls\"; [ $1 = daemon-reload ]");
    assertThat(run("postinst", "configure", false)).isEqualTo("enable --now defradb");
  }

  @Test
  void givenAnUpgrade_whenTheScriptRunsAgain_thenThePasswordOfTheKeysStays() throws Exception {
    run("postinst", "configure", false);
    Path file = folder.resolve("etc/defradb/keyring.env");
    String secret = Files.readString(file);
    assertThat(secret).matches("DEFRA_KEYRING_SECRET=[0-9a-f]{64}\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    run("postinst", "configure 0.1.0", true);
    assertThat(Files.readString(file)).isEqualTo(secret);
  }
}
