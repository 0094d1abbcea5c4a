package io.defradb.node;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.acme.AcmeSettings;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.LoginSettings;
import io.defradb.http.login.OidcSettings;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Writes a node's configuration for a backup. */
final class SettingsCopy {
  /** The first names of all settings, and YAML's key for merging. */
  private static final Pattern SECTION =
      Pattern.compile(
          "(?i)(acp|api|datastore|development|keyring|lens|log|mqtt|net|replicator|secretfile|telemetry|tls|<<)(\\..*)?");

  private static final Pattern SECRET =
      Pattern.compile("(?i).*(secret(?!file)|passphrase|password).*");

  private SettingsCopy() {}

  /**
   * Returns {@code config.yaml} without comments, secrets and sections that have no settings,
   * because these can hold the values of aliases. The effective settings for access, audit and MQTT
   * follow, because they can come from flags, variables or a program.
   */
  static String of(NodeConfig config) {
    Path file = config.rootDirectory().resolve("config.yaml");
    try {
      var yaml = new Yaml();
      Node parsed =
          Files.exists(file) ? yaml.compose(new StringReader(TextEncoding.read(file))) : null;
      MappingNode root =
          parsed instanceof MappingNode map
              ? map
              : new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK);
      root.getValue().removeIf(entry -> !isNamed(entry, SECTION));
      removeSecrets(root, Collections.newSetFromMap(new IdentityHashMap<>()));
      effective(config)
          .forEach((key, value) ->
              root.getValue()
                  .add(
                      new NodeTuple(
                          yaml.represent(key),
                          yaml.represent(
                              value instanceof Path path
                                  ? relative(config.rootDirectory(), path)
                                  : value))));
      var text = new StringWriter();
      yaml.serialize(root, text);
      return text.toString();
    } catch (IOException | YAMLException e) { // the parser's message would quote the file
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "the configuration file cannot be read", "File", file);
    }
  }

  private static Map<String, Object> effective(NodeConfig config) {
    NodeConfig.Api api = config.api();
    Map<String, Object> values = new TreeMap<>();
    addLogins(values, api.logins());
    AuditSettings audit = api.audit();
    values.put("api.audit.file", audit == null ? "" : audit.file());
    values.put("api.audit.level", audit == null ? "admin" : word(audit.level()));
    values.put("api.token-audiences", api.tokenAudiences());
    values.put("api.allowed-hosts", api.allowedHosts());
    values.put("api.allowed-origins", api.allowedOrigins());
    values.put("api.backup-dir", orEmpty(api.backupFolder()));
    values.put("api.consoledisabled", !api.hasConsole());
    values.put("acp.document.type", config.acp().documentType());
    values.put("acp.document.allow-public", config.acp().allowsPublicDocuments());
    values.put("acp.node.scope", word(config.acp().scope()));
    values.put("net.p2pdisabled", !config.net().isEnabled());
    if (config.net().isEnabled()) {
      values.put("net.p2paddresses", config.net().addresses());
      values.put("net.peers", config.net().peers());
      values.put("net.relays", config.net().reach().relays());
      values.put("net.onapi", config.net().reach().isOnApi());
      values.put("net.cafile", orEmpty(config.net().reach().authorities()));
      values.put("net.subnet", config.net().topics().subnet());
      values.put("net.kms", config.net().hasKeyExchange() ? "pubsub" : "none");
    }
    addMqtt(values, config.mqtt());
    boolean isSynced = config.store().durability() == NodeConfig.Durability.SYNC;
    values.put("datastore.durability", isSynced ? "sync" : "os");
    if (!config.isDevelopment()) {
      values.put("development", false);
    }
    if (api.port() != 0) {
      values.put(
          "api.address",
          (api.host().contains(":") ? "[" + api.host() + "]" : api.host()) + ":" + api.port());
    }
    NodeConfig.Tls tls = api.tls();
    if (tls != null) {
      addTls(values, tls);
    }
    return values;
  }

  private static void addMqtt(Map<String, Object> values, NodeConfig.Mqtt mqtt) {
    values.put("mqtt.file", orEmpty(mqtt.file()));
    values.put("mqtt.username", mqtt.username());
    values.put("mqtt.cafile", orEmpty(mqtt.authorities()));
    values.put("mqtt.certfile", orEmpty(mqtt.certificate()));
  }

  private static Object orEmpty(@Nullable Path path) {
    return path == null ? "" : path;
  }

  private static void addLogins(Map<String, Object> values, LoginSettings logins) {
    Duration lifetime = logins.tokenLifetimeMax();
    values.put("api.allow-anonymous", logins.allowsAnonymous());
    values.put("api.require-auth", logins.isRequired());
    values.put(
        "api.token-lifetime", lifetime.isZero() ? "0" : Math.max(1, lifetime.toSeconds()) + "s");
    values.put("api.tls-client-ca", orEmpty(logins.clientAuthorities()));
    values.put("api.trusted-proxies", logins.trustedProxies());
    OidcSettings oidc = logins.oidc();
    values.put("api.oidc.issuer", oidc == null ? "" : oidc.issuer());
    values.put("api.oidc.audience", oidc == null ? "" : oidc.audience());
    if (oidc != null) {
      values.put("api.oidc.user-claim", oidc.userClaim());
      values.put("api.oidc.roles-claim", oidc.rolesClaim());
      values.put("api.oidc.ca-file", orEmpty(oidc.trusted()));
    }
  }

  private static void addTls(Map<String, Object> values, NodeConfig.Tls tls) {
    AcmeSettings acme = tls.acme();
    if (acme == null) {
      values.put("api.tls", true);
      values.put("api.pubkeypath", tls.first());
      values.put("api.privkeypath", tls.second());
    } else {
      values.put("api.acme.domains", acme.domains());
      values.put("api.acme.accept-terms", true);
      values.put("api.acme.email", acme.email());
      values.put("api.acme.directory", acme.directory().toString());
      values.put("api.acme.ca-file", orEmpty(acme.trusted()));
    }
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns a path below the root as a relative path, because a restored node can have another
   * root.
   */
  private static String relative(Path root, Path file) {
    Path base = root.toAbsolutePath().normalize();
    Path path = file.toAbsolutePath().normalize();
    return (path.startsWith(base) && !path.equals(base) ? base.relativize(path) : path).toString();
  }

  private static void removeSecrets(Node node, Set<Node> seen) {
    if (node instanceof MappingNode map && seen.add(node)) {
      List<Node> secrets =
          map.getValue().stream()
              .filter(it -> isNamed(it, SECRET))
              .map(NodeTuple::getValueNode)
              .toList();
      map.getValue().removeIf(entry -> secrets.contains(entry.getValueNode()));
      map.getValue().forEach(entry -> removeSecrets(entry.getValueNode(), seen));
    }
  }

  private static boolean isNamed(NodeTuple entry, Pattern name) {
    return entry.getKeyNode() instanceof ScalarNode key && name.matcher(key.getValue()).matches();
  }
}
