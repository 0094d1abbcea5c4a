package io.defradb.cli.config;

import io.defradb.cli.command.CommandException;
import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes the {@code config.yaml} of a node that is restored from a backup. */
public final class RestoredConfig {
  /** The settings that say where the restore has put the store and the keys. */
  private static final List<Setting> LOCAL =
      List.of(
          Setting.DATA_PATH,
          Setting.KEYRING_BACKEND,
          Setting.KEYRING_NAMESPACE,
          Setting.KEYRING_PATH,
          Setting.SECRET_FILE);

  private RestoredConfig() {}

  /** Throws if an existing file would open a node that has required logins. */
  public static void requireAsClosed(Settings settings, String saved) {
    if (Files.exists(settings.root().resolve("config.yaml"))
        && "true".equals(ConfigFile.readText(saved).get(Setting.REQUIRE_AUTH.key()))
        && !settings.isOn(Setting.REQUIRE_AUTH)) {
      throw new CommandException(
          "the node of the backup requires logins, and the existing config.yaml does not: set "
              + Setting.REQUIRE_AUTH.key()
              + " there, or delete the file");
    }
  }

  /**
   * Writes the file in one step, unless it exists. Returns whether it was written.
   *
   * @param saved the file of the node that was backed up
   */
  public static boolean write(Settings settings, String saved, boolean isEncrypted, boolean hasKeys)
      throws IOException {
    Path file = settings.root().resolve("config.yaml");
    if (Files.exists(file)) {
      return false;
    }
    Map<String, Object> values = ConfigFile.readText(saved);
    values.replaceAll((key, value) -> typed(value));
    LOCAL.forEach(setting -> values.put(setting.key(), settings.text(setting)));
    values.put(Setting.STORE.key(), Setting.STORE.initial());
    values.put(Setting.NO_ENCRYPTION.key(), !isEncrypted);
    values.put(Setting.NO_KEYRING.key(), !hasKeys);
    PrivateFiles.write(file, ConfigFile.write("", values));
    return true;
  }

  private static Object typed(Object value) {
    if (value.equals("true") || value.equals("false")) {
      return value.equals("true");
    }
    return value instanceof String text && text.matches("0|[1-9]\\d{0,17}")
        ? Long.valueOf(text)
        : value;
  }
}
