package io.defradb.testing;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs GNOME Keyring on a D-Bus session of its own, which starts no other programs. */
public final class PrivateSecretService implements AutoCloseable {
  private static final String SEND =
      "dbus-send --print-reply --dest=org.freedesktop.secrets /org/freedesktop/secrets"
          + " org.freedesktop.Secret.Service.";

  private final Map<String, String> environment;
  private final Programs programs;
  private final Process keyring;

  /** Starts an unlocked keyring, or skips the test if its programs are not installed. */
  public PrivateSecretService(Path folder) throws Exception {
    Programs.assumeInstalled("dbus-daemon", "dbus-send", "gnome-keyring-daemon", "secret-tool");
    String address = "unix:path=" + folder.resolve("bus");
    environment = Map.of("DBUS_SESSION_BUS_ADDRESS", address, "DBUS_SYSTEM_BUS_ADDRESS", address);
    programs = new Programs(folder, environment);
    Files.writeString(
        folder.resolve("bus.xml"),
        """
        <busconfig><listen>%s</listen><auth>EXTERNAL</auth><policy context="default">
          <allow send_destination="*"/><allow receive_sender="*"/><allow own="*"/>
        </policy></busconfig>
        """
            .formatted(address));
    try {
      programs.start(
          "bus", "", Programs.words("dbus-daemon --config-file=bus.xml --print-address"));
      await().until(() -> !programs.read("bus.out").isEmpty());
      keyring =
          programs.start(
              "keyring",
              "password",
              Programs.words("gnome-keyring-daemon --foreground --unlock --components=secrets"));
      await().until(() -> readDefault().out().contains("/login"));
    } catch (Exception failure) {
      close();
      throw failure;
    }
  }

  private Programs.Result readDefault() throws Exception {
    return programs.run("", Programs.words(SEND + "ReadAlias string:default"));
  }

  public Map<String, String> environment() {
    return environment;
  }

  /** Returns a runner of programs in this session. */
  public Programs programs() {
    return programs;
  }

  /** Reads an entry with {@code secret-tool}; empty = there is none. */
  public String lookUp(String service, String name) throws Exception {
    return programs
        .run("", List.of("secret-tool", "lookup", "service", service, "username", name))
        .out();
  }

  /** Writes an entry with {@code secret-tool}. */
  public void store(String service, String name, String password) throws Exception {
    programs
        .run(
            password,
            List.of("secret-tool", "store", "--label=key", "service", service, "username", name))
        .successfulOutput();
  }

  public void lock() throws Exception {
    programs
        .run(
            "",
            Programs.words(SEND + "Lock array:objpath:/org/freedesktop/secrets/collection/login"))
        .successfulOutput();
  }

  /** Stops the keyring, and leaves the session running. */
  public void stopKeyring() {
    keyring.destroyForcibly();
    await().until(() -> readDefault().err().contains("ServiceUnknown"));
  }

  @Override
  public void close() {
    programs.close();
  }
}
