package io.defradb.cli.config;

import io.defradb.cli.command.CommandException;
import io.defradb.file.PrivateFiles;
import io.defradb.text.Quantities;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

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

  private final Settings settings;
  private final Map<String, Object> saved;

  /**
   * Combines the settings of two backups. The newest decides on durability and security, but ends
   * no protection.
   */
  public RestoredConfig(Settings settings, String restored, String newest) {
    this.settings = settings;
    this.saved = ConfigFile.readText(restored);
    Map<String, Object> later = ConfigFile.readText(newest);
    for (Setting setting : SecuritySettings.ALL) {
      if (!SecuritySettings.PROTECTIONS.contains(setting)
          || !SecuritySettings.isDefault(later, setting)) {
        saved.compute(setting.key(), (key, _) -> later.get(key));
      }
    }
    saved.compute(Setting.DURABILITY.key(), (key, _) -> later.get(key));
  }

  /**
   * Throws if an existing file would open a node that has required logins, or would accept other
   * logins.
   */
  public void requireAsClosed() {
    if (Files.exists(settings.configFile())
        && "true".equals(saved.get(Setting.REQUIRE_AUTH.key()))
        && !settings.isOn(Setting.REQUIRE_AUTH)) {
      throw new CommandException(
          "the node of the backup requires logins, and the existing config.yaml does not: set "
              + Setting.REQUIRE_AUTH.key()
              + " there, or delete the file");
    }
    Map<String, Object> values =
        Files.exists(settings.configFile()) ? ConfigFile.read(settings.configFile()) : Map.of();
    for (Setting setting : SecuritySettings.AUTHORITIES) {
      String own = SecuritySettings.text(values, setting);
      String original = SecuritySettings.text(saved, setting);
      if (!own.isEmpty() && saved.containsKey(setting.key()) && !isSame(setting, own, original)) {
        throw new CommandException(
            "the existing config.yaml accepts other logins than the node of the backup: %s is \"%s\" instead of \"%s\". Remove that setting, and set it again after the restore if it is right"
                .formatted(setting.key(), own, original));
      }
    }
  }

  /** Describes the settings in which another backup is more closed, or accepts other logins. */
  public List<String> moreOpenThan(String otherSettings) {
    Map<String, Object> other = ConfigFile.readText(otherSettings);
    return SecuritySettings.ALL.stream()
        .filter(setting -> isMoreOpen(setting, other))
        .map(setting ->
            "%s is \"%s\" there, and \"%s\" here"
                .formatted(
                    setting.key(),
                    SecuritySettings.text(other, setting),
                    SecuritySettings.text(saved, setting)))
        .toList();
  }

  /**
   * Takes over the settings that only another copy of the store has closed since a backup that both
   * copies continue, and returns their keys.
   */
  public List<String> adoptClosed(String commonSettings, String otherSettings) {
    Map<String, Object> common = ConfigFile.readText(commonSettings);
    Map<String, Object> other = ConfigFile.readText(otherSettings);
    List<Setting> closed =
        SecuritySettings.ALL.stream()
            .filter(setting -> isMoreOpen(setting, other))
            .map(SecuritySettings::groupOf)
            .filter(group -> group.stream().allMatch(setting -> hasValueOf(setting, common)))
            .flatMap(List::stream)
            .distinct()
            .filter(setting -> !hasValueOf(setting, other))
            .toList();
    closed.forEach(setting -> saved.compute(setting.key(), (key, _) -> other.get(key)));
    return closed.stream().map(Setting::key).toList();
  }

  private boolean isMoreOpen(Setting setting, Map<String, Object> other) {
    return setting != Setting.NODE_ACP
        && !hasValueOf(setting, other)
        && (SecuritySettings.AUTHORITIES.contains(setting)
            ? !SecuritySettings.isDefault(saved, setting)
            : SecuritySettings.isWeaker(saved, other, setting));
  }

  private boolean hasValueOf(Setting setting, Map<String, Object> other) {
    return isSame(
        setting, SecuritySettings.text(saved, setting), SecuritySettings.text(other, setting));
  }

  private boolean isSame(Setting setting, String own, String original) {
    return own.equals(original)
        || switch (setting) {
          case TOKEN_LIFETIME -> Quantities.parseAge(own).equals(Quantities.parseAge(original));
          case PUBLIC_KEY_PATH, PRIVATE_KEY_PATH ->
              own.isEmpty() && original.startsWith("certs/server.");
          case TLS_CLIENT_CA, OIDC_CA_FILE, AUDIT_LOG, BACKUP_FOLDER ->
              settings
                  .root()
                  .resolve(own)
                  .toAbsolutePath()
                  .normalize()
                  .equals(settings.root().resolve(original).toAbsolutePath().normalize());
          default -> false;
        };
  }

  /** Writes or completes the file in one step, and describes how it differs from the original's. */
  public List<String> write(boolean isEncrypted, boolean hasKeys) throws IOException {
    if (Files.exists(settings.configFile())) {
      return complete();
    }
    Map<String, Object> values = new TreeMap<>(saved);
    values.replaceAll((key, value) -> typed(value));
    LOCAL.forEach(setting -> values.put(setting.key(), settings.text(setting)));
    values.put(Setting.STORE.key(), Setting.STORE.initial());
    values.put(Setting.NO_ENCRYPTION.key(), !isEncrypted);
    values.put(Setting.NO_KEYRING.key(), !hasKeys);
    PrivateFiles.write(settings.configFile(), ConfigFile.write("", values));
    return List.of();
  }

  /** Adds the original's protections that the existing file lacks or weakens. */
  private List<String> complete() throws IOException {
    Path file = settings.configFile();
    Map<String, Object> existing = ConfigFile.read(file);
    Map<String, Object> values = new TreeMap<>(existing);
    List<String> differences =
        new ArrayList<>(
            List.of("the existing config.yaml stays; the one in the backup was not used"));
    List<String> added = new ArrayList<>();
    // The store decides whether node access control is enabled.
    for (Setting setting :
        SecuritySettings.ALL.stream().filter(it -> it != Setting.NODE_ACP).toList()) {
      String original = SecuritySettings.text(saved, setting);
      String own = SecuritySettings.text(values, setting);
      if (isSame(setting, own, original)) {
        continue;
      }
      if (SecuritySettings.isWeaker(existing, saved, setting)) {
        values.put(setting.key(), saved.getOrDefault(setting.key(), setting.initial()));
        added.add(setting.key());
      } else {
        differences.add(
            "%s is \"%s\", and the original had \"%s\"".formatted(setting.key(), own, original));
      }
    }
    if (!added.isEmpty()) {
      Path former = file.resolveSibling("config.yaml.before-restore");
      PrivateFiles.write(former, TextEncoding.read(file));
      values.replaceAll((key, value) -> typed(value));
      PrivateFiles.write(file, ConfigFile.write("", values));
      differences.set(
          0,
          "the existing config.yaml stays, with the original's "
              + String.join(", ", added)
              + ". Its former text is in "
              + former.getFileName());
    }
    return differences;
  }

  /** Returns the files of certificates that the written file names, and that do not exist. */
  public List<Path> missingFiles() {
    Map<String, Object> values = new TreeMap<>(ConfigFile.read(settings.configFile()));
    values.values().removeIf(""::equals);
    if (!SecuritySettings.isDefault(values, Setting.TLS)
        && SecuritySettings.isDefault(values, Setting.TLS_DOMAINS)) {
      values.putIfAbsent(Setting.PUBLIC_KEY_PATH.key(), "certs/server.crt");
      values.putIfAbsent(Setting.PRIVATE_KEY_PATH.key(), "certs/server.key");
    }
    return Stream.of(
            Setting.PUBLIC_KEY_PATH,
            Setting.PRIVATE_KEY_PATH,
            Setting.TLS_CLIENT_CA,
            Setting.OIDC_CA_FILE,
            Setting.ACME_CA_FILE)
        .map(setting -> settings.root().resolve(SecuritySettings.text(values, setting)))
        .filter(Files::notExists)
        .toList();
  }

  /**
   * Returns the audit log of the written file if it exists outside the root directory, and so may
   * be another node's log.
   */
  public Optional<Path> sharedAuditLog() {
    Path root = settings.root().toAbsolutePath().normalize();
    return Optional.of(
            root.resolve(
                    SecuritySettings.text(
                        ConfigFile.read(settings.configFile()), Setting.AUDIT_LOG))
                .normalize())
        .filter(file -> !file.startsWith(root) && Files.isRegularFile(file));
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
