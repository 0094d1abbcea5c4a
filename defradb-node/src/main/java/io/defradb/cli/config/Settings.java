package io.defradb.cli.config;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.FlagValues;
import io.defradb.error.DefraException;
import io.defradb.error.FileReason;
import io.defradb.file.PrivateFiles;
import io.defradb.identity.Identity;
import io.defradb.text.Quantities;
import io.defradb.text.TextEncoding;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the effective value of each configuration setting for a CLI command from its flags, the
 * environment, {@code config.yaml} and the defaults. Precedence: flag, environment (completed by
 * the secret file), the {@link LastingProtections}, {@code config.yaml}, default. The configuration
 * file is read when first needed.
 */
public final class Settings {
  /** The environment variable that makes GraphQL errors fail {@code client query}. */
  public static final String FAIL = "DEFRA_FAIL";

  /** The variable with the login for the URL of {@code schema pull}. */
  public static final String PEER_TOKEN = "DEFRA_PEER_TOKEN";

  private static final String ROOT_FLAG = "rootdir";

  /** The variable with the caller's private key; not a setting of the configuration file. */
  static final String IDENTITY = "DEFRA_IDENTITY";

  /** The variable with the token of a fleet. Like all secrets, it is never written to the file. */
  static final String JOIN = "DEFRA_JOIN";

  /** The variable with the passphrase of the keys in a backup. */
  public static final String BACKUP_PASSPHRASE = "DEFRA_BACKUP_PASSPHRASE";

  /** The variable with the node's password at its MQTT broker. */
  public static final String MQTT_PASSWORD = "DEFRA_MQTT_PASSWORD";

  /** The variable with the API key of a node's administrator. */
  static final String ADMIN_KEY = "DEFRA_ADMIN_KEY";

  /** The variable with the caller's API key or OIDC access token. */
  static final String TOKEN = "DEFRA_TOKEN";

  /** The variable with the PEM file of the caller's certificate and key. */
  static final String CLIENT_CERTIFICATE = "DEFRA_CLIENT_CERT";

  /** The container image names this secret file, which need not exist. */
  private static final String IMAGE_SECRET_FILE = "/run/secrets/defradb";

  /** The Go node and curl use this variable, too. */
  private static final String TRUSTED = "SSL_CERT_FILE";

  /** The variables that commands read. The secret file may also have those of other programs. */
  private static final Pattern OWN_VARIABLE = Pattern.compile("(DEFRA|AWS)_.*|" + TRUSTED);

  /** Settings that the Go node's file lacks; written to the file only if they are set. */
  private static final List<Setting> EXTENSIONS =
      List.of(
          Setting.ACME_CA_FILE,
          Setting.ACME_DIRECTORY,
          Setting.ACME_HTTP_ADDRESS,
          Setting.ALLOW_ANONYMOUS,
          Setting.ALLOW_PUBLIC_DOCUMENTS,
          Setting.ALLOWED_HOSTS,
          Setting.TOKEN_AUDIENCES,
          Setting.AUDIT_LEVEL,
          Setting.AUDIT_LOG,
          Setting.OIDC_AUDIENCE,
          Setting.OIDC_CA_FILE,
          Setting.OIDC_ISSUER,
          Setting.OIDC_ROLES_CLAIM,
          Setting.OIDC_USER_CLAIM,
          Setting.REQUIRE_AUTH,
          Setting.TLS_CLIENT_CA,
          Setting.TOKEN_LIFETIME,
          Setting.TRUSTED_PROXIES,
          Setting.BACKUP_FOLDER,
          Setting.DOCUMENT_TOPICS,
          Setting.CACHE_SIZE,
          Setting.DURABILITY,
          Setting.KEY_EXCHANGE,
          Setting.MQTT_CA_FILE,
          Setting.MQTT_CERT_FILE,
          Setting.MQTT_FILE,
          Setting.MQTT_USERNAME,
          Setting.NO_CONSOLE,
          Setting.NO_HOLE_PUNCHING,
          Setting.NO_MDNS,
          Setting.NODE_ACP_SCOPE,
          Setting.PEER_CA_FILE,
          Setting.PEERS_ON_API,
          Setting.PORT_MAPPING,
          Setting.QUERY_TIMEOUT,
          Setting.SLOW_QUERY,
          Setting.RELAYS,
          Setting.RELAY_SERVICE,
          Setting.SIGN_WHOLE_COMMITS,
          Setting.SOURCE_HUB_CACHE_TIME,
          Setting.SOURCE_HUB_CHAIN_ID,
          Setting.SOURCE_HUB_COMET_ADDRESS,
          Setting.SOURCE_HUB_FEE,
          Setting.SOURCE_HUB_GRPC_ADDRESS,
          Setting.SOURCE_HUB_KEY_NAME,
          Setting.SOURCE_HUB_PROFILE,
          Setting.SUBNET,
          Setting.SUBSCRIBE_USED,
          Setting.TLS,
          Setting.TLS_ACCEPT_TERMS,
          Setting.TLS_DOMAINS,
          Setting.TLS_EMAIL);

  /**
   * Settings of an in-memory start that are not written to the file. Later starts would otherwise
   * store nothing, or create a store on disk without protection.
   */
  private static final Set<Setting> IN_MEMORY_ONLY =
      Set.of(
          Setting.STORE,
          Setting.NO_ENCRYPTION,
          Setting.NO_KEYRING,
          Setting.NO_SIGNING,
          Setting.DEVELOPMENT);

  private final Call call;
  private final Map<String, String> environment;
  private final Path root;

  /** The variables that the secret file has supplied. */
  private final Map<String, DotEnv.Entry> supplied = new HashMap<>();

  private String secretText = "";
  private ConfigFile.@Nullable Content file;
  private @Nullable LastingProtections protections;

  private Settings(Call call, Map<String, String> environment, Path root) {
    this.call = call;
    this.environment = environment;
    this.root = root;
  }

  public static Settings of(Call call) {
    Console console = call.console();
    String home = home(console.environment());
    Path root =
        call.text(ROOT_FLAG)
            .map(given -> isInHome(given) ? home + given.substring(1) : given) // as in =~/x
            .map(console.folder()::resolve)
            .orElseGet(() -> Path.of(home).resolve(".defradb"));
    Map<String, String> environment = new HashMap<>(console.environment());
    environment.values().removeIf(String::isEmpty);
    var settings = new Settings(call, environment, root);
    settings.loadSecretFile();
    return settings;
  }

  /**
   * Returns the folder of the user. On Windows, HOME is set by shells such as Git's, and may be
   * another folder.
   */
  private static String home(Map<String, String> environment) {
    boolean isWindows = "Windows_NT".equals(environment.get("OS"));
    return environment.getOrDefault(isWindows ? "USERPROFILE" : "HOME", "");
  }

  private static boolean isInHome(String path) {
    return path.startsWith("~/") || path.startsWith("~" + File.separator);
  }

  /**
   * Returns the caller's identity from {@code --identity}, the environment or the secret file. See
   * {@link IdentityKeyReader}.
   */
  public Optional<Identity> identity() {
    return call.text("identity")
        .or(() -> nonEmpty(IDENTITY))
        .map(given -> IdentityKeyReader.identity(call.console(), given));
  }

  /** Returns the caller's API key or access token, unless {@code --identity} names the caller. */
  public Optional<String> token() {
    return call.text("identity").isEmpty() ? token(TOKEN) : Optional.empty();
  }

  /** Returns the API key or token for the node from which {@code schema pull} reads. */
  public Optional<String> peerToken() {
    return token(PEER_TOKEN);
  }

  private Optional<String> token(String variable) {
    Optional<String> token = nonEmpty(variable).map(String::strip);
    if (token.isPresent() && !token.get().matches("[!-~]+")) {
      throw new CommandException(variable + " is neither an API key nor an access token");
    }
    return token;
  }

  /** Returns the PEM file with the caller's certificate and key; {@code null} = none. */
  public @Nullable Path clientCertificate() {
    String given = nonEmpty(CLIENT_CERTIFICATE).orElse(null);
    return given == null ? null : call.console().folder().resolve(given);
  }

  /** Returns the longest lifetime of a token; zero = any. */
  public Duration tokenLifetimeMax() {
    try {
      return Quantities.parseAge(text(Setting.TOKEN_LIFETIME));
    } catch (DefraException invalid) {
      throw new CommandException("token-lifetime: " + invalid.getMessage(), invalid);
    }
  }

  /** Returns the token of a fleet from {@code --join}, the environment or the secret file. */
  public Optional<String> joinToken() {
    return call.text("join").or(() -> nonEmpty(JOIN));
  }

  /**
   * Returns the PEM file with the only certificates that a client of the node trusts; {@code null}
   * = those of the platform. A client of the node in the root directory trusts that node's
   * certificate.
   */
  public @Nullable Path trustedCertificates() {
    if (givenCertificates() != null || !isOwnNodeWithTls()) {
      return givenCertificates();
    }
    return Stream.of(
            text(Setting.PUBLIC_KEY_PATH),
            text(Setting.PRIVATE_KEY_PATH),
            "certs/server.crt",
            "certs/server.key")
        .map(root::resolve)
        .filter(Settings::hasCertificate)
        .findFirst()
        .orElse(null);
  }

  private static boolean hasCertificate(Path file) {
    try {
      return TextEncoding.read(file).contains("BEGIN CERTIFICATE");
    } catch (IOException missing) {
      return false;
    }
  }

  /** Returns the PEM file that {@code SSL_CERT_FILE} names; {@code null} = none. */
  public @Nullable Path givenCertificates() {
    String file = environment.getOrDefault(TRUSTED, "");
    return file.isEmpty() ? null : Path.of(file);
  }

  /** Returns a variable of the environment or the secret file. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  /** Returns a variable, and throws if it is empty: a script has probably lost its value. */
  private Optional<String> nonEmpty(String name) {
    if (isEmpty(name)) {
      throw new CommandException(name + " is empty: give it a value, or unset it");
    }
    return variable(name);
  }

  private boolean isEmpty(String name) {
    return "".equals(environment.getOrDefault(name, call.console().environment().get(name)));
  }

  /** Returns the API key that administers the node; empty = the node creates it. */
  public Optional<String> administratorKey() {
    return nonEmpty(ADMIN_KEY).map(String::strip);
  }

  /** Returns the password of a keyring of files. */
  public Secret keyringSecret() {
    if (isFromFile(Setting.KEYRING_SECRET)) {
      return new Secret(
          call,
          Setting.KEYRING_SECRET.key(),
          "config.yaml",
          ConfigFile.secret(configFile(), text(Setting.KEYRING_SECRET)));
    }
    return secret(Setting.KEYRING_SECRET.variable(), text(Setting.KEYRING_SECRET));
  }

  /** Returns the passphrase of the keys in a backup. */
  public Secret backupPassphrase() {
    return secret(BACKUP_PASSPHRASE, environment.getOrDefault(BACKUP_PASSPHRASE, ""));
  }

  private Secret secret(String name, String value) {
    DotEnv.Entry entry = supplied.getOrDefault(name, new DotEnv.Entry(value, value, null));
    return new Secret(call, name, text(Setting.SECRET_FILE), entry);
  }

  /** Returns the address for clients. It has TLS if the node in the root directory has. */
  public String nodeAddress() {
    if (!call.isGiven("url")) {
      nonEmpty(Setting.ADDRESS.variable());
    }
    return (isOwnNodeWithTls() ? "https://" : "") + text(Setting.ADDRESS);
  }

  private boolean isOwnNodeWithTls() {
    return !text(Setting.ADDRESS).contains("://")
        && isFromFile(Setting.ADDRESS)
        && (isOn(Setting.TLS)
            || Stream.of(Setting.PUBLIC_KEY_PATH, Setting.PRIVATE_KEY_PATH, Setting.TLS_DOMAINS)
                .anyMatch(setting -> !text(setting).isEmpty()));
  }

  /** Returns the root directory of the node. */
  public Path root() {
    return root;
  }

  public Path configFile() {
    return root.resolve("config.yaml");
  }

  /** Returns the namespace in the system keyring; {@code null} if the keyring consists of files. */
  public @Nullable String systemKeyring() {
    return word(Setting.KEYRING_BACKEND, "file", "system").equals("system")
        ? text(Setting.KEYRING_NAMESPACE)
        : null;
  }

  /** Returns the directory of a keyring of files. */
  public Path keyringFolder() {
    return root.resolve(text(Setting.KEYRING_PATH));
  }

  public String text(Setting setting) {
    return String.join(",", list(setting));
  }

  /**
   * Returns a switch. It may be written as on the command line or, as in {@code config.yaml}, with
   * {@code yes}, {@code on}, {@code no} and {@code off}; an empty value is off. Throws for other
   * values: a node would otherwise start without the protection that its operator wanted.
   */
  public boolean isOn(Setting setting) {
    return parseSwitch(setting.key(), text(setting));
  }

  /** Returns a switch of one command that an environment variable can set, too. */
  public boolean isOn(String flag, String variable) {
    return call.isGiven(flag)
        ? call.isOn(flag)
        : parseSwitch(variable, environment.getOrDefault(variable, ""));
  }

  static boolean parseSwitch(String name, String value) {
    String word = value.toLowerCase(Locale.ROOT);
    if (FlagValues.isOn(value) || word.equals("yes") || word.equals("on")) {
      return true;
    }
    if (value.isEmpty() || FlagValues.isOff(value) || word.equals("no") || word.equals("off")) {
      return false;
    }
    throw new CommandException(
        "invalid argument \"" + value + "\" for " + name + ": must be true or false");
  }

  /** Returns an integer setting. Throws if the value is not an integer. */
  public long number(Setting setting) {
    try {
      return Long.parseLong(text(setting));
    } catch (NumberFormatException e) {
      throw new CommandException(
          "invalid argument \"" + text(setting) + "\" for " + setting.key(), e);
    }
  }

  public List<String> list(Setting setting) {
    List<String> values = given(setting);
    if (values == null) {
      Object value =
          LastingProtections.ALL.contains(setting) ? protections().valueOf(setting) : null;
      if (value == null) {
        value = Objects.requireNonNullElse(fromFile(setting), setting.initial());
      }
      values =
          value instanceof List<?> items
              ? items.stream().map(String::valueOf).toList()
              : split(setting, String.valueOf(value));
    }
    return LastingProtections.isOff(setting, String.join(",", values)) ? List.of() : values;
  }

  /** Returns the value of the flag or the variable; {@code null} if neither is set. */
  private @Nullable List<String> given(Setting setting) {
    String flag = setting.flag();
    if (flag != null && call.isGiven(flag)) {
      List<String> given = call.list(flag);
      return setting.initial() instanceof List<?>
          ? given
          : given.subList(given.size() - 1, given.size());
    }
    return variable(setting.variable()).map(text -> split(setting, text)).orElse(null);
  }

  private static List<String> split(Setting setting, String text) {
    return setting.initial() instanceof List<?> ? items(text) : List.of(text);
  }

  /** Splits a list that is written as one text, at blanks and commas. */
  static List<String> items(String text) {
    return List.of(text.strip().split("[\\s,]+"));
  }

  /** Returns a path, resolved against the root; {@code null} if it is not set. */
  public @Nullable Path path(Setting setting) {
    String given = text(setting);
    return given.isEmpty() ? null : root.resolve(given);
  }

  /** Returns whether the store is in memory, so that all data is lost when the node stops. */
  public boolean isInMemory() {
    return word(Setting.STORE, "badger", "rocksdb", "memory").equals("memory");
  }

  private String word(Setting setting, String... allowed) {
    String word = text(setting);
    if (!List.of(allowed).contains(word)) {
      throw new CommandException(
          "invalid argument \"%s\" for %s: must be one of %s"
              .formatted(word, setting.key(), String.join(", ", allowed)));
    }
    return word;
  }

  /** Returns whether the effective value comes from {@code config.yaml}. */
  public boolean isFromFile(Setting setting) {
    String flag = setting.flag();
    return (flag == null || call.list(flag).isEmpty())
        && environment.get(setting.variable()) == null
        && !isOnlyKept(setting)
        && fromFile(setting) != null;
  }

  /** Returns the environment variables that are written like settings, but have no effect. */
  public List<String> unknownVariables() {
    return UnknownSettings.find(environment.keySet(), Set.of());
  }

  /** Describes the unknown, empty and contradictory settings that may concern security. */
  public List<String> securityMistakes() {
    List<String> mistakes =
        new ArrayList<>(MisspelledSettings.find(environment.keySet(), fileValues().keySet()));
    String secretFile = text(Setting.SECRET_FILE);
    if (!secretFile.equals(Setting.SECRET_FILE.initial())
        && !secretFile.equals(IMAGE_SECRET_FILE)
        && Files.notExists(call.console().folder().resolve(secretFile))) {
      mistakes.add("the secret file " + secretFile + " does not exist");
    }
    Set<String> important =
        new HashSet<>(Set.of(ADMIN_KEY, BACKUP_PASSPHRASE, Setting.KEYRING_SECRET.variable()));
    SecuritySettings.ALL.forEach(setting -> important.add(setting.variable()));
    DotEnv.mistakes(secretText, important).forEach(it -> mistakes.add(secretFile + " " + it));
    Set<String> repeated = file().contradictedKeys();
    SecuritySettings.ALL.stream()
        .map(Setting::key)
        .filter(repeated::contains)
        .forEach(key ->
            mistakes.add(
                "config.yaml has several values for " + key + ", and only the last counts"));
    mistakes.addAll(emptyProtections());
    return mistakes;
  }

  /** Describes the protections that are off because they are named without a value. */
  private List<String> emptyProtections() {
    Set<String> emptyKeys = file().emptyKeys();
    List<String> mistakes = new ArrayList<>();
    for (Setting setting : SecuritySettings.NEED_A_VALUE) {
      if (!text(setting).isEmpty() && !inForce(setting).equals(setting.initial())) {
        continue;
      }
      // Files that a node has written have "" for a name that is not set.
      if (emptyKeys.contains(setting.key())
          && (setting.initial() instanceof Boolean || fromFile(setting) == null)) {
        mistakes.add("config.yaml has no value for " + setting.key());
      } else if (isEmpty(setting.variable())) {
        mistakes.add(setting.variable() + " is empty");
      }
    }
    return mistakes;
  }

  /** Returns the file with the protections of the last start. */
  public Path protectionsFile() {
    return root.resolve(LastingProtections.FILE);
  }

  private LastingProtections protections() {
    if (protections == null) {
      protections =
          new LastingProtections(ConfigFile.read(protectionsFile()), fileValues(), this::given);
    }
    return protections;
  }

  /** Returns the content of {@link #protectionsFile} for the next start; empty = no file. */
  public String nextProtections() {
    Map<String, Object> next = protections().next(this::inForce, ConfigFile.read(configFile()));
    return next.isEmpty() ? "" : ConfigFile.write("", next);
  }

  /** Returns the flags of the protections that are on only because an earlier start had them. */
  public List<String> keptFlags() {
    return LastingProtections.ALL.stream()
        .filter(this::isOnlyKept)
        .map(it -> "--" + it.flag())
        .toList();
  }

  private boolean isOnlyKept(Setting setting) {
    return LastingProtections.ALL.contains(setting)
        && protections().valueOf(setting) != null
        && !text(setting).equals(SecuritySettings.text(fileValues(), setting));
  }

  /**
   * Writes {@code config.yaml} with the effective values, unless it exists. After an in-memory
   * start, the settings that protect data get their defaults.
   *
   * @return whether the file was written
   */
  public boolean writeConfigFile() {
    Path target = configFile();
    if (Files.exists(target)) {
      return false;
    }
    boolean isInMemory = isInMemory();
    Map<String, Object> values = new TreeMap<>();
    for (Setting setting : Setting.values()) {
      boolean isForgotten = isInMemory && IN_MEMORY_ONLY.contains(setting);
      Object value = isForgotten ? setting.initial() : inForce(setting);
      boolean isExtension = EXTENSIONS.contains(setting);
      if (setting != Setting.KEYRING_SECRET && !(isExtension && value.equals(setting.initial()))) {
        values.put(setting.key(), value);
      }
    }
    values.put("log.caller", false);
    try {
      PrivateFiles.write(target, ConfigFile.write(call.text(ROOT_FLAG).orElse(""), values));
      return true;
    } catch (IOException e) {
      throw new CommandException("open " + target + ": " + FileReason.of(e), e);
    }
  }

  /** Deletes the file that {@link #writeConfigFile} wrote. */
  public void deleteConfigFile() {
    Path target = configFile();
    try {
      Files.deleteIfExists(target);
    } catch (IOException e) {
      throw new CommandException("remove " + target + ": " + FileReason.of(e), e);
    }
  }

  private Object inForce(Setting setting) {
    if (setting.initial() instanceof Boolean) {
      return isOn(setting);
    }
    if (setting.initial() instanceof Long) {
      return number(setting);
    }
    return setting.initial() instanceof List<?> ? list(setting) : text(setting);
  }

  private Map<String, Object> fileValues() {
    return file().values();
  }

  private ConfigFile.Content file() {
    if (file == null) {
      file = ConfigFile.readContent(configFile());
    }
    return file;
  }

  private @Nullable Object fromFile(Setting setting) {
    Map<String, Object> values = fileValues();
    Object value = values.get(setting.key());
    if (value == null && setting == Setting.RELAY) {
      return values.get("net.relayenabled");
    }
    return value == null && setting == Setting.TLS ? values.get("tls") : value;
  }

  private void loadSecretFile() {
    String name = text(Setting.SECRET_FILE);
    try {
      secretText = TextEncoding.read(call.console().folder().resolve(name));
      DotEnv.entries(secretText).forEach((variable, entry) -> supply(variable, entry, name));
    } catch (CommandException e) {
      throw new CommandException(e.getMessage() + " of " + name, e);
    } catch (NoSuchFileException e) {
      return; // the secret file is optional
    } catch (IOException e) {
      throw new CommandException("open " + name + ": " + FileReason.of(e), e);
    }
  }

  /** Sets a variable unless the environment has it, and warns if a part of its value is lost. */
  private void supply(String variable, DotEnv.Entry entry, String secretFile) {
    if (environment.putIfAbsent(variable, entry.value()) != null) {
      return;
    }
    supplied.put(variable, entry);
    boolean isCheckedWhenUsed =
        variable.equals(BACKUP_PASSPHRASE) || variable.equals(Setting.KEYRING_SECRET.variable());
    if (entry.isShortened() && !isCheckedWhenUsed && OWN_VARIABLE.matcher(variable).matches()) {
      if (entry.alteration() == DotEnv.Alteration.RETURN) { // messages would show the next lines
        throw new CommandException(
            "a line ends with CR instead of LF after the value for " + variable);
      }
      call.warn(Secret.describe(variable, secretFile, entry));
    }
  }
}
