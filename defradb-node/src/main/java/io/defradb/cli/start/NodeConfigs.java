package io.defradb.cli.start;

import io.defradb.acp.NodeAccess;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.KeyringSecret;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.crypto.KeyType;
import io.defradb.engine.StoreLocation;
import io.defradb.node.NodeConfig;
import io.defradb.text.Quantities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the settings from flags, environment and {@code config.yaml}, and converts them to the
 * {@code NodeConfig} that a node starts with.
 */
public final class NodeConfigs {
  private static final Path DEFAULT_CERTIFICATE = Path.of("certs", "server.crt");
  private static final Path DEFAULT_KEY = Path.of("certs", "server.key");

  private static final Pattern SECURE_WEB_SOCKET = Pattern.compile("/(wss|tls)(/|$)");

  private static final Pattern SUBNET = Pattern.compile("[A-Za-z0-9._-]{0,64}");

  private static final int DOCUMENT_TOPICS_MAX = 10_000;
  private static final int TRANSACTION_RETRIES_MAX = 1000;
  private static final Pattern TIME = Pattern.compile("(\\d{1,6})(ms|s|m|h|)");

  private NodeConfigs() {}

  public static NodeConfig of(Settings settings, @Nullable Path natives) {
    List<Duration> retryIntervals = retryIntervals(settings);
    List<String> p2pAddresses = addresses(settings, Setting.P2P_ADDRESSES);
    boolean hasSecureWebSocket =
        p2pAddresses.stream().anyMatch(address -> SECURE_WEB_SOCKET.matcher(address).find());
    return new NodeConfig(
        settings.root(),
        api(settings),
        store(settings),
        keys(settings),
        new NodeConfig.Net(
            !settings.isOn(Setting.NO_P2P),
            p2pAddresses,
            addresses(settings, Setting.PEERS),
            settings.isOn(Setting.PUB_SUB),
            settings.isOn(Setting.RELAY),
            hasKeyExchange(settings),
            retryIntervals,
            hasSecureWebSocket && !settings.isOn(Setting.NO_P2P) ? certificate(settings) : null,
            !settings.isOn(Setting.NO_MDNS),
            new NodeConfig.Reach(
                addresses(settings, Setting.RELAYS),
                settings.isOn(Setting.RELAY_SERVICE),
                !settings.isOn(Setting.NO_HOLE_PUNCHING),
                settings.isOn(Setting.PORT_MAPPING),
                settings.isOn(Setting.PEERS_ON_API),
                settings.path(Setting.PEER_CA_FILE)),
            topics(settings)),
        new NodeConfig.Acp(
            settings.isOn(Setting.NODE_ACP),
            settings.text(Setting.DOCUMENT_ACP_TYPE),
            settings.identity().orElse(null),
            scope(settings),
            sourceHub(settings),
            settings.isOn(Setting.ALLOW_PUBLIC_DOCUMENTS)),
        transactionRetries(settings),
        settings.isOn(Setting.DEVELOPMENT),
        natives,
        new NodeConfig.Mqtt(
            settings.path(Setting.MQTT_FILE),
            settings.text(Setting.MQTT_USERNAME),
            settings.variable(Settings.MQTT_PASSWORD).orElse(""),
            settings.path(Setting.MQTT_CA_FILE),
            settings.path(Setting.MQTT_CERT_FILE)));
  }

  private static NodeConfig.Api api(Settings settings) {
    String address = settings.text(Setting.ADDRESS);
    if (address.contains("://")) { // the form for clients
      throw new CommandException(
          "listen tcp: address " + address + ": a node needs host:port, not a URL");
    }
    int colon = address.lastIndexOf(':');
    if (colon < 0 || address.endsWith("]")) {
      throw new CommandException("listen tcp: address " + address + ": missing port in address");
    }
    String port = address.substring(colon + 1);
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535) {
      throw new CommandException("listen tcp: address " + port + ": invalid port");
    }
    return new NodeConfig.Api(
        address.substring(0, colon).replaceAll("^\\[|\\]$", ""),
        Integer.parseInt(port),
        names(settings, Setting.ALLOWED_ORIGINS),
        tls(settings),
        !settings.isOn(Setting.NO_CONSOLE),
        names(settings, Setting.ALLOWED_HOSTS),
        time(settings, Setting.QUERY_TIMEOUT),
        settings.path(Setting.BACKUP_FOLDER),
        names(settings, Setting.TOKEN_AUDIENCES),
        LoginSettingsReader.logins(settings),
        LoginSettingsReader.audit(settings),
        time(settings, Setting.SLOW_QUERY));
  }

  static List<String> names(Settings settings, Setting setting) {
    return settings.list(setting).stream().filter(name -> !name.isEmpty()).toList();
  }

  private static NodeConfig.SourceHub sourceHub(Settings settings) {
    return new NodeConfig.SourceHub(
        settings.text(Setting.SOURCE_HUB_CHAIN_ID),
        settings.text(Setting.SOURCE_HUB_GRPC_ADDRESS),
        settings.text(Setting.SOURCE_HUB_COMET_ADDRESS),
        settings.text(Setting.SOURCE_HUB_KEY_NAME),
        settings.text(Setting.SOURCE_HUB_PROFILE),
        settings.text(Setting.SOURCE_HUB_FEE),
        time(settings, Setting.SOURCE_HUB_CACHE_TIME));
  }

  /** Parses a time; a number without a unit is in seconds. */
  private static Duration time(Settings settings, Setting setting) {
    String given = settings.text(setting);
    Matcher time = TIME.matcher(given);
    if (!time.matches()) {
      throw new CommandException(
          Objects.requireNonNullElse(setting.flag(), setting.key())
              + " must be a time such as 60s, 500ms or 0: "
              + given);
    }
    long number = Long.parseLong(time.group(1));
    return switch (time.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "m" -> Duration.ofMinutes(number);
      case "h" -> Duration.ofHours(number);
      default -> Duration.ofSeconds(number);
    };
  }

  private static NodeConfig.@Nullable Tls tls(Settings settings) {
    boolean hasDomains = !names(settings, Setting.TLS_DOMAINS).isEmpty();
    if (!hasDomains
        && (settings.isOn(Setting.TLS_ACCEPT_TERMS)
            || !settings.text(Setting.TLS_EMAIL).isEmpty())) {
      throw new CommandException("tls-email and tls-accept-terms need tls-domain");
    }
    boolean isNamed =
        settings.path(Setting.PUBLIC_KEY_PATH) != null
            || settings.path(Setting.PRIVATE_KEY_PATH) != null;
    return settings.isOn(Setting.TLS) || isNamed || hasDomains ? certificate(settings) : null;
  }

  /** Returns the settings of ACME, the given files or the default files, which must exist. */
  private static NodeConfig.Tls certificate(Settings settings) {
    List<String> domains = names(settings, Setting.TLS_DOMAINS);
    if (!domains.isEmpty()) {
      return new NodeConfig.Tls(AcmeSettingsReader.read(settings, domains));
    }
    Path certificate = settings.path(Setting.PUBLIC_KEY_PATH);
    Path key = settings.path(Setting.PRIVATE_KEY_PATH);
    Path root = settings.root();
    return new NodeConfig.Tls(
        present(certificate == null ? root.resolve(DEFAULT_CERTIFICATE) : certificate),
        present(key == null ? root.resolve(DEFAULT_KEY) : key));
  }

  private static Path present(Path file) {
    if (!Files.exists(file)) {
      throw new CommandException("open " + file + ": no such file or directory");
    }
    return file;
  }

  private static int transactionRetries(Settings settings) {
    long retries = settings.number(Setting.MAX_TXN_RETRIES);
    if (retries < 0 || retries > TRANSACTION_RETRIES_MAX) {
      throw new CommandException(
          "max-txn-retries must be between 0 and "
              + TRANSACTION_RETRIES_MAX
              + ". Given: "
              + retries);
    }
    return (int) retries;
  }

  private static NodeConfig.Store store(Settings settings) {
    String durability = settings.text(Setting.DURABILITY);
    if (!durability.equals("os") && !durability.equals("sync")) {
      throw new CommandException("durability must be os or sync. Durability: " + durability);
    }
    return new NodeConfig.Store(
        settings.isInMemory(),
        settings.root().resolve(settings.text(Setting.DATA_PATH)),
        !settings.isOn(Setting.NO_ENCRYPTION),
        durability.equals("sync") ? NodeConfig.Durability.SYNC : NodeConfig.Durability.OS,
        cacheBytes(settings));
  }

  private static long cacheBytes(Settings settings) {
    String given = settings.text(Setting.CACHE_SIZE);
    return given.isEmpty()
        ? Math.max(StoreLocation.CACHE_BYTES_MIN, Runtime.getRuntime().maxMemory() / 4)
        : Quantities.parseSize(given);
  }

  private static NodeConfig.KeyringFolder keyringFolder(Settings settings) {
    var secret = new KeyringSecret(settings);
    return new NodeConfig.KeyringFolder(
        settings.keyringFolder(), secret.isGiven(), secret::keyring);
  }

  private static NodeConfig.Keys keys(Settings settings) {
    String namespace = settings.isOn(Setting.NO_KEYRING) ? null : settings.systemKeyring();
    var folder =
        settings.isOn(Setting.NO_KEYRING) || namespace != null ? null : keyringFolder(settings);
    KeyType type = KeyType.byWord(settings.text(Setting.DEFAULT_KEY_TYPE));
    return new NodeConfig.Keys(
        folder,
        !settings.isOn(Setting.NO_SIGNING),
        type,
        settings.isOn(Setting.SIGN_WHOLE_COMMITS),
        namespace);
  }

  private static NodeAccess.Scope scope(Settings settings) {
    String word = settings.text(Setting.NODE_ACP_SCOPE);
    for (NodeAccess.Scope scope : NodeAccess.Scope.values()) {
      if (scope.name().toLowerCase(Locale.ROOT).equals(word)) {
        return scope;
      }
    }
    throw new CommandException("node-acp-scope must be access, node or metrics. Scope: " + word);
  }

  private static List<String> addresses(Settings settings, Setting setting) {
    List<String> addresses = new ArrayList<>();
    for (String address : settings.list(setting)) {
      if (!address.isEmpty() && !address.startsWith("/")) {
        throw new CommandException(
            "failed to parse multiaddr \"" + address + "\": must begin with /");
      }
      if (!address.isEmpty()) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  private static NodeConfig.Topics topics(Settings settings) {
    String subnet = settings.text(Setting.SUBNET);
    if (!SUBNET.matcher(subnet).matches()) {
      throw new CommandException(
          "subnet must have at most 64 letters, digits, dots, dashes and underscores. Subnet: "
              + subnet);
    }
    long documents = settings.number(Setting.DOCUMENT_TOPICS);
    if (documents < 0 || documents > DOCUMENT_TOPICS_MAX) {
      throw new CommandException(
          "document-topics must be between 0 and " + DOCUMENT_TOPICS_MAX + ". Given: " + documents);
    }
    return new NodeConfig.Topics(subnet, (int) documents, settings.isOn(Setting.SUBSCRIBE_USED));
  }

  private static boolean hasKeyExchange(Settings settings) {
    String service = settings.text(Setting.KEY_EXCHANGE);
    if (!service.equals("none") && !service.equals("pubsub")) {
      throw new CommandException("kms must be none or pubsub. Kms: " + service);
    }
    return service.equals("pubsub");
  }

  /** Returns the pauses of replicators. An empty list means the default, as in the Go node. */
  private static List<Duration> retryIntervals(Settings settings) {
    List<String> given = settings.list(Setting.RETRY_INTERVALS);
    List<Duration> intervals = new ArrayList<>();
    for (String seconds : given.isEmpty() ? Setting.RETRY_INTERVALS.initialItems() : given) {
      if (!seconds.matches("\\d{1,9}") || Integer.parseInt(seconds) == 0) {
        throw new CommandException(
            "replicator retry intervals must only contain positive integers");
      }
      intervals.add(Duration.ofSeconds(Integer.parseInt(seconds)));
    }
    return intervals;
  }
}
