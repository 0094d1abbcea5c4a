package io.defradb.cli.config;

import static java.util.stream.Collectors.toSet;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds {@code DEFRA_*} environment variables and {@code config.yaml} keys that match no known
 * setting, such as mistyped ones, so that a starting node can report them.
 */
final class UnknownSettings {
  private static final String PREFIX = "DEFRA_";

  /** Settings of the Go node that this node does not need. */
  static final Set<String> OF_REFERENCE = Set.of("lens.runtime", "log.caller", "net.relayenabled");

  /** A second name of {@code api.tls}, in the file only. */
  private static final String TLS = "tls";

  private UnknownSettings() {}

  /**
   * Returns the unknown names, sorted.
   *
   * @param variables names of environment variables; those of other programs are ignored
   * @param keys keys in the configuration file; those in sections without settings are ignored,
   *     because they may hold values that other sections repeat
   */
  static List<String> find(Collection<String> variables, Collection<String> keys) {
    Set<String> known = new HashSet<>(OF_REFERENCE);
    Arrays.stream(Setting.values()).map(Setting::key).forEach(known::add);
    Set<String> sections = known.stream().map(UnknownSettings::section).collect(toSet());
    Set<String> knownVariables = known.stream().map(Setting::variable).collect(toSet());
    return Stream.concat(
            variables.stream()
                .filter(name ->
                    name.startsWith(PREFIX)
                        && !name.equals(Settings.IDENTITY)
                        && !name.equals(Settings.TOKEN)
                        && !name.equals(Settings.PEER_TOKEN)
                        && !name.equals(Settings.CLIENT_CERTIFICATE)
                        && !name.equals(Settings.JOIN))
                .filter(name -> !name.equals(Settings.FAIL) && !name.equals(Settings.MQTT_PASSWORD))
                .filter(name ->
                    !name.equals(Settings.BACKUP_PASSPHRASE) && !name.equals(Settings.ADMIN_KEY))
                .filter(name -> !knownVariables.contains(name)),
            keys.stream()
                .filter(key -> key.indexOf('.') < 0 || sections.contains(section(key)))
                .filter(key -> !known.contains(key) && !key.equals(TLS)))
        .sorted()
        .toList();
  }

  private static String section(String key) {
    return key.substring(0, Math.max(0, key.indexOf('.')));
  }
}
