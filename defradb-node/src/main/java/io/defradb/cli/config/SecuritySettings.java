package io.defradb.cli.config;

import io.defradb.text.Quantities;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the settings that decide who can use a node, and what is recorded. */
final class SecuritySettings {
  /** The settings whose default leaves a node more open than any other value. */
  static final List<Setting> PROTECTIONS =
      List.of(
          Setting.REQUIRE_AUTH,
          Setting.AUDIT_LOG,
          Setting.AUDIT_LEVEL,
          Setting.TOKEN_LIFETIME,
          Setting.TOKEN_AUDIENCES,
          Setting.DOCUMENT_ACP_TYPE,
          Setting.BACKUP_FOLDER);

  /** The protections, and the other settings of logins that do not depend on the machine. */
  static final List<Setting> LOGINS =
      with(
          PROTECTIONS,
          Setting.OIDC_ISSUER,
          Setting.OIDC_AUDIENCE,
          Setting.OIDC_USER_CLAIM,
          Setting.OIDC_ROLES_CLAIM,
          Setting.OIDC_CA_FILE,
          Setting.TLS_CLIENT_CA,
          Setting.NODE_ACP_SCOPE,
          Setting.TRUSTED_PROXIES);

  static final List<Setting> ALL =
      with(
          LOGINS,
          Setting.NODE_ACP,
          Setting.TLS,
          Setting.PUBLIC_KEY_PATH,
          Setting.PRIVATE_KEY_PATH,
          Setting.TLS_DOMAINS,
          Setting.TLS_ACCEPT_TERMS,
          Setting.TLS_EMAIL,
          Setting.ACME_DIRECTORY,
          Setting.ACME_CA_FILE,
          Setting.ALLOWED_HOSTS,
          Setting.ALLOWED_ORIGINS,
          Setting.NO_CONSOLE,
          Setting.NO_P2P,
          Setting.KEY_EXCHANGE,
          Setting.ALLOW_ANONYMOUS,
          Setting.ALLOW_PUBLIC_DOCUMENTS,
          Setting.DEVELOPMENT);

  /** The settings that protect or narrow, so that an empty value must not count as the default. */
  static final List<Setting> NEED_A_VALUE =
      with(
              ALL,
              Setting.NO_MDNS,
              Setting.SUBNET,
              Setting.PEER_CA_FILE,
              Setting.MQTT_CA_FILE,
              Setting.DURABILITY)
          .stream()
          .filter(it ->
              !List.of(Setting.ALLOWED_HOSTS, Setting.ALLOWED_ORIGINS, Setting.TRUSTED_PROXIES)
                  .contains(it))
          .toList();

  /** The settings that together give the API its certificate. */
  static final List<Setting> CERTIFICATE =
      List.of(
          Setting.TLS,
          Setting.PUBLIC_KEY_PATH,
          Setting.PRIVATE_KEY_PATH,
          Setting.TLS_DOMAINS,
          Setting.TLS_ACCEPT_TERMS,
          Setting.TLS_EMAIL,
          Setting.ACME_DIRECTORY,
          Setting.ACME_CA_FILE);

  /** The settings that name whose logins a node believes. */
  static final List<Setting> AUTHORITIES =
      List.of(Setting.TLS_CLIENT_CA, Setting.OIDC_ISSUER, Setting.OIDC_AUDIENCE);

  private static final List<Setting> PROVIDER =
      List.of(
          Setting.OIDC_ISSUER,
          Setting.OIDC_AUDIENCE,
          Setting.OIDC_USER_CLAIM,
          Setting.OIDC_ROLES_CLAIM,
          Setting.OIDC_CA_FILE);

  /** The scopes of node access control, the most open first. */
  private static final List<String> SCOPES = List.of("access", "node", "metrics");

  private SecuritySettings() {}

  private static List<Setting> with(List<Setting> first, Setting... others) {
    return Stream.concat(first.stream(), Stream.of(others)).toList();
  }

  /** Returns the settings that are valid only together with a setting, and that setting. */
  static List<Setting> groupOf(Setting setting) {
    return Stream.of(CERTIFICATE, PROVIDER)
        .filter(group -> group.contains(setting))
        .findFirst()
        .orElse(List.of(setting));
  }

  /**
   * Returns the value that a configuration file gives a setting, in the form of {@link
   * Settings#text}.
   */
  static String text(Map<String, Object> file, Setting setting) {
    Object value = file.getOrDefault(setting.key(), setting.initial());
    return value instanceof List<?> items
        ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
        : value.toString();
  }

  static boolean isDefault(Map<String, Object> file, Setting setting) {
    return text(file, setting).equals(text(Map.of(), setting));
  }

  private static boolean isOn(Map<String, Object> file, Setting setting) {
    return Settings.parseSwitch(setting.key(), text(file, setting));
  }

  private static boolean hasTls(Map<String, Object> file) {
    return isOn(file, Setting.TLS)
        || Stream.of(Setting.PUBLIC_KEY_PATH, Setting.PRIVATE_KEY_PATH, Setting.TLS_DOMAINS)
            .anyMatch(setting -> !isDefault(file, setting));
  }

  /** Returns whether a file lacks a protection of the original, or has a more open value. */
  static boolean isWeaker(Map<String, Object> file, Map<String, Object> original, Setting setting) {
    if (CERTIFICATE.contains(setting)) {
      return hasTls(original) && !hasTls(file);
    }
    String own = text(file, setting);
    String wanted = text(original, setting);
    boolean isSet = !isDefault(original, setting);
    return switch (setting) {
      case DEVELOPMENT, ALLOW_ANONYMOUS, ALLOW_PUBLIC_DOCUMENTS ->
          isOn(file, setting) && !isOn(original, setting);
      case NO_P2P, NO_CONSOLE -> isOn(original, setting) && !isOn(file, setting);
      case KEY_EXCHANGE -> !isSet;
      case ALLOWED_HOSTS ->
          Settings.items(own).contains("*") && !Settings.items(wanted).contains("*");
      case ALLOWED_ORIGINS ->
          !own.isEmpty()
              && !Settings.items(wanted).contains("*")
              && !Settings.items(wanted).containsAll(Settings.items(own));
      case NODE_ACP_SCOPE -> SCOPES.indexOf(own) < SCOPES.indexOf(wanted);
      case TOKEN_LIFETIME ->
          isSet
              && (Quantities.parseAge(own).isZero()
                  || Quantities.parseAge(own).compareTo(Quantities.parseAge(wanted)) > 0);
      case AUDIT_LEVEL -> isSet && !own.equals("read");
      default -> isSet && LOGINS.contains(setting) && isDefault(file, setting);
    };
  }
}
