package io.defradb.cli.config;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the protections of a node's last start on. Omitting a flag, a variable or a key does not
 * end a protection. Stating another value does: by a flag, a variable, or a change of {@code
 * config.yaml}. A value that the file already had at the last start is no statement, because a
 * first start writes the defaults there.
 */
final class LastingProtections {
  static final String FILE = "protections.yaml";

  static final List<Setting> ALL =
      Stream.of(
              SecuritySettings.LOGINS,
              SecuritySettings.CERTIFICATE,
              List.of(Setting.NO_P2P, Setting.NO_MDNS, Setting.NO_CONSOLE))
          .flatMap(List::stream)
          .filter(setting -> setting != Setting.TRUSTED_PROXIES)
          .toList();

  /** A new value in a flag of these settings asks for the network, and so ends {@code --no-p2p}. */
  private static final List<Setting> NETWORK = List.of(Setting.PEERS, Setting.P2P_ADDRESSES);

  /** The section with the values that stay. */
  private static final String KEPT = "kept.";

  /**
   * The section with the values of {@code config.yaml}, and of the {@link #NETWORK}, at that start.
   */
  private static final String SEEN = "seen.";

  private final Map<String, Object> stored;
  private final Map<String, Object> config;
  private final Function<Setting, @Nullable List<String>> given;

  /**
   * Creates the protections.
   *
   * @param stored the content of {@link #FILE}
   * @param given returns the value of a flag or variable; {@code null} = neither is set
   */
  LastingProtections(
      Map<String, Object> stored,
      Map<String, Object> config,
      Function<Setting, @Nullable List<String>> given) {
    this.stored = stored;
    this.config = config;
    this.given = given;
  }

  /** Returns whether a word turns off a protection whose value is a name or a list. */
  static boolean isOff(Setting setting, String value) {
    return ALL.contains(setting)
        && SecuritySettings.text(Map.of(), setting).isEmpty()
        && List.of("none", "off", "false").contains(value);
  }

  /** Returns the value that stays from the last start; {@code null} = none. */
  @Nullable Object valueOf(Setting setting) {
    Object value = stored.get(KEPT + setting.key());
    boolean hasEnded =
        value == null
            || stated(setting) != null
            || isTurnedOff(switchOf(setting))
            || (setting == Setting.NO_P2P && NETWORK.stream().anyMatch(this::isNew));
    return hasEnded ? null : value;
  }

  private @Nullable String stated(Setting setting) {
    List<String> explicit = given.apply(setting);
    if (explicit != null) {
      return String.join(",", explicit);
    }
    String text = inFile(config, setting);
    return text.isEmpty() || text.equals(seen(setting)) ? null : text;
  }

  private boolean isTurnedOff(@Nullable Setting setting) {
    if (setting == null) {
      return false;
    }
    String value = stated(setting);
    if (value == null) {
      return isTurnedOff(switchOf(setting));
    }
    return setting == Setting.TLS
        ? !Settings.parseSwitch(setting.key(), value)
        : isOff(setting, value);
  }

  /** Returns the setting without which another one has no meaning; {@code null} = none. */
  private static @Nullable Setting switchOf(Setting setting) {
    return switch (setting) {
      case PUBLIC_KEY_PATH, PRIVATE_KEY_PATH, TLS_DOMAINS, TLS_CLIENT_CA -> Setting.TLS;
      case TLS_ACCEPT_TERMS, TLS_EMAIL, ACME_DIRECTORY, ACME_CA_FILE -> Setting.TLS_DOMAINS;
      case OIDC_AUDIENCE, OIDC_USER_CLAIM, OIDC_ROLES_CLAIM, OIDC_CA_FILE -> Setting.OIDC_ISSUER;
      case AUDIT_LEVEL -> Setting.AUDIT_LOG;
      default -> null;
    };
  }

  private boolean isNew(Setting setting) {
    String value = givenText(setting);
    return !value.isEmpty() && !value.equals(seen(setting));
  }

  private String givenText(Setting setting) {
    return String.join(",", Objects.requireNonNullElse(given.apply(setting), List.of()));
  }

  private Object seen(Setting setting) {
    return stored.getOrDefault(SEEN + setting.key(), "");
  }

  private static String inFile(Map<String, Object> file, Setting setting) {
    return file.containsKey(setting.key()) ? SecuritySettings.text(file, setting) : "";
  }

  /**
   * Returns the content of {@link #FILE} for the next start; empty if no protection is on.
   *
   * @param written the present content of {@code config.yaml}
   */
  Map<String, Object> next(Function<Setting, Object> inForce, Map<String, Object> written) {
    Map<String, Object> next = new TreeMap<>();
    for (Setting setting : ALL) {
      Object value = inForce.apply(setting);
      if (!value.equals(setting.initial())
          && !value.equals("")
          && !value.equals(List.of(""))
          && !(setting == Setting.NODE_ACP_SCOPE && value.equals("access"))) {
        next.put(KEPT + setting.key(), value);
        for (Setting it = setting; it != null; it = switchOf(it)) {
          next.put(SEEN + it.key(), inFile(written, it));
        }
      }
    }
    if (next.containsKey(KEPT + Setting.NO_P2P.key())) {
      NETWORK.forEach(setting -> next.put(SEEN + setting.key(), givenText(setting)));
    }
    return next;
  }
}
