package io.defradb.cli.config;

import io.defradb.cli.command.Flag;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Enumerates the configuration settings of a node and the CLI, each with its key in {@code
 * config.yaml}, flag, default and help text. The constants are in the order of that file.
 */
public enum Setting {
  ALLOW_PUBLIC_DOCUMENTS(
      "acp.document.allow-public",
      "allow-public-documents",
      false,
      "Callers without an identity may create documents of types with a policy; everybody can read and change them"),
  SOURCE_HUB_ADDRESS(
      "acp.document.sourcehub.address",
      "source-hub-address",
      "",
      "SourceHub account of the node, which may then act for the user"),
  SOURCE_HUB_CACHE_TIME(
      "acp.document.sourcehub.cachetime", null, "5s", "How long a decision of the chain is used"),
  SOURCE_HUB_CHAIN_ID("acp.document.sourcehub.chainid", null, "", "ID of the chain"),
  SOURCE_HUB_COMET_ADDRESS(
      "acp.document.sourcehub.cometrpcaddress",
      null,
      "tcp://localhost:26657",
      "URL of CometBFT's RPC"),
  SOURCE_HUB_FEE(
      "acp.document.sourcehub.fee", null, "200uopen", "Fee for each message to the chain"),
  SOURCE_HUB_GRPC_ADDRESS(
      "acp.document.sourcehub.grpcaddress",
      null,
      "localhost:9090",
      "gRPC address of the chain; with https:// for TLS"),
  SOURCE_HUB_KEY_NAME(
      "acp.document.sourcehub.keyname",
      null,
      "",
      "Entry of the keyring with the key of the node's account"),
  SOURCE_HUB_PROFILE(
      "acp.document.sourcehub.profile",
      null,
      "sourcehub",
      "Names that the chain uses: sourcehub or vera"),
  DOCUMENT_ACP_TYPE(
      "acp.document.type",
      "document-acp-type",
      "none",
      "Access control of documents: none, local or source-hub"),
  NODE_ACP(
      "acp.node.enable",
      "node-acp-enable",
      false,
      "Access control of the node; the identity that starts it owns it"),
  NODE_ACP_SCOPE(
      "acp.node.scope",
      "node-acp-scope",
      "node",
      "What needs an administrator: access (as DefraDB v0.19), node, metrics"),
  TLS_ACCEPT_TERMS(
      "api.acme.accept-terms",
      "tls-accept-terms",
      false,
      "Accept the terms of service of the certificate authority"),
  ACME_CA_FILE(
      "api.acme.ca-file",
      "acme-ca-file",
      "",
      "PEM file that verifies the server of a private ACME directory"),
  ACME_DIRECTORY(
      "api.acme.directory",
      "acme-directory",
      "https://acme-v02.api.letsencrypt.org/directory",
      "ACME directory of the certificate authority"),
  TLS_DOMAINS(
      "api.acme.domains",
      "tls-domain",
      List.of(),
      "Serve HTTPS with a certificate from Let's Encrypt for these names"),
  TLS_EMAIL("api.acme.email", "tls-email", "", "Contact address for the certificate authority"),
  ACME_HTTP_ADDRESS(
      "api.acme.http-address",
      "acme-http-address",
      ":80",
      "Address at which the authority's requests to port 80 arrive"),
  ADDRESS(
      "api.address",
      "url",
      "127.0.0.1:9181",
      "Address of the HTTP API: host:port, for clients also a URL"),
  ALLOW_ANONYMOUS(
      "api.allow-anonymous",
      "allow-anonymous",
      false,
      "Serve callers on other machines without a login, like those on this machine"),
  ALLOWED_HOSTS(
      "api.allowed-hosts",
      "allowed-hosts",
      List.of(),
      "Additional host names that browsers may use; * allows all"),
  ALLOWED_ORIGINS(
      "api.allowed-origins",
      "allowed-origins",
      List.of(),
      "Origins whose web pages may send requests; * allows all"),
  AUDIT_LOG("api.audit.file", "audit-log", "", "File of the audit log, relative to the root"),
  AUDIT_LEVEL(
      "api.audit.level",
      "audit-level",
      "admin",
      "What the audit log records: admin, write (also writes), read (everything)"),
  BACKUP_FOLDER(
      "api.backup-dir",
      "backup-dir",
      "",
      "The only folder for backups requested over HTTP, relative to the root"),
  NO_CONSOLE("api.consoledisabled", "no-console", false, "No console for browsers at /"),
  OIDC_AUDIENCE(
      "api.oidc.audience", "oidc-audience", "", "Audience that OIDC access tokens must have"),
  OIDC_CA_FILE(
      "api.oidc.ca-file",
      "oidc-ca-file",
      "",
      "PEM file that verifies the server of the OpenID provider"),
  OIDC_ISSUER(
      "api.oidc.issuer",
      "oidc-issuer",
      "",
      "URL of the OpenID provider whose access tokens are accepted"),
  OIDC_ROLES_CLAIM(
      "api.oidc.roles-claim",
      "oidc-roles-claim",
      "roles",
      "Claim with the caller's roles, such as realm_access.roles"),
  OIDC_USER_CLAIM("api.oidc.user-claim", "oidc-user-claim", "sub", "Claim with the caller's name"),
  PRIVATE_KEY_PATH("api.privkeypath", "privkeypath", "", "Private key for TLS, a PEM file"),
  PUBLIC_KEY_PATH("api.pubkeypath", "pubkeypath", "", "Certificate chain for TLS, a PEM file"),
  QUERY_TIMEOUT(
      "api.query-timeout",
      "query-timeout",
      "60s",
      "Time limit of a query or mutation, such as 500ms or 5m; 0 = none"),
  REQUIRE_AUTH(
      "api.require-auth",
      "require-auth",
      false,
      "Callers on this machine need a login, too, and are restricted to their roles"),
  SLOW_QUERY(
      "api.slow-query",
      "slow-query",
      "1s",
      "Log queries and mutations that take this long, without their values; 0 = never"),
  TLS("api.tls", "tls", false, "Serve HTTPS with certs/server.crt and certs/server.key"),
  TLS_CLIENT_CA(
      "api.tls-client-ca",
      "tls-client-ca",
      "",
      "PEM file with the authorities whose client certificates are logins"),
  TOKEN_AUDIENCES(
      "api.token-audiences",
      "token-audiences",
      List.of(),
      "The only addresses (host:port) for which tokens are accepted"),
  TOKEN_LIFETIME(
      "api.token-lifetime",
      "token-lifetime",
      "0",
      "Longest accepted lifetime of a token, such as 1h; 0 = any"),
  TRUSTED_PROXIES(
      "api.trusted-proxies",
      "trusted-proxies",
      List.of(),
      "Addresses or networks of proxies whose X-Forwarded headers are believed"),
  DATA_PATH("datastore.badger.path", null, "data", "Folder of the store"),
  VALUE_LOG_FILE_SIZE(
      "datastore.badger.valuelogfilesize",
      "valuelogfilesize",
      1073741824L,
      "Accepted for compatibility"),
  CACHE_SIZE(
      "datastore.cache-size",
      "cache-size",
      "",
      "Memory outside the heap for cached data, such as 1GiB; by default a quarter of the heap, and at least 64MiB"),
  DEFAULT_KEY_TYPE(
      "datastore.defaultkeytype",
      "default-key-type",
      "secp256k1",
      "Type of a new node identity: secp256k1 or ed25519"),
  DURABILITY(
      "datastore.durability",
      "durability",
      "sync",
      "Acknowledged writes survive: sync = power failure, os = only a crash of the process"),
  MAX_TXN_RETRIES(
      "datastore.maxtxnretries", "max-txn-retries", 5L, "Retries of a conflicting transaction"),
  NO_ENCRYPTION(
      "datastore.noencryption",
      "no-encryption",
      false,
      "Disable encryption at rest. Cannot be changed later"),
  NO_SIGNING("datastore.nosigning", "no-signing", false, "Do not sign commits"),
  SIGN_WHOLE_COMMITS(
      "datastore.signwholecommits",
      "sign-whole-commits",
      false,
      "One signature per commit, none for its fields"),
  STORE(
      "datastore.store", "store", "badger", "Type of the store: badger or rocksdb (disk), memory"),
  DEVELOPMENT(
      "development", "development", false, "Allow purge; an identity even without a keyring"),
  KEYRING_BACKEND(
      "keyring.backend", "keyring-backend", "file", "Type of the keyring: file or system"),
  NO_KEYRING("keyring.disabled", "no-keyring", false, "No keyring: keys for this run only"),
  KEYRING_NAMESPACE(
      "keyring.namespace",
      "keyring-namespace",
      "defradb",
      "Name of the service in the system keyring; one for each node"),
  KEYRING_PATH("keyring.path", "keyring-path", "keys", "Folder of the keys, relative to the root"),
  KEYRING_SECRET(
      "keyring.secret",
      null,
      "",
      "Password of the keyring; set it in the environment or the secret file"),
  NO_LOG_COLOR("log.colordisabled", "no-log-color", false, "No colours in the log"),
  LOG_FORMAT("log.format", "log-format", "text", "text or json"),
  LOG_LEVEL("log.level", "log-level", "info", "debug, info, error or fatal"),
  LOG_OUTPUT("log.output", "log-output", "stderr", "stderr or stdout"),
  LOG_OVERRIDES("log.overrides", "log-overrides", "", "Levels by logger: <name>,level=<level>;..."),
  LOG_SOURCE("log.source", "log-source", false, "Log the source location of each line"),
  LOG_STACKTRACE("log.stacktrace", "log-stacktrace", false, "Log the stack trace of errors"),
  MQTT_CA_FILE(
      "mqtt.cafile",
      "mqtt-ca-file",
      "",
      "PEM file with the authorities of the MQTT broker's certificate"),
  MQTT_CERT_FILE(
      "mqtt.certfile",
      "mqtt-cert-file",
      "",
      "PEM file with the node's certificate and key for the MQTT broker"),
  MQTT_FILE("mqtt.file", "mqtt-file", "", "YAML file with an MQTT broker and the topics to store"),
  MQTT_USERNAME(
      "mqtt.username",
      "mqtt-username",
      "",
      "User at the MQTT broker; the password is in DEFRA_MQTT_PASSWORD"),
  DOCUMENT_TOPICS(
      "net.documenttopics",
      "document-topics",
      100L,
      "Subscribed documents that are updated at once; others follow within a minute"),
  NO_HOLE_PUNCHING(
      "net.holepunchingdisabled",
      "no-hole-punching",
      false,
      "Keep relayed connections to peers; do not replace them by direct ones"),
  KEY_EXCHANGE("net.kms", "kms", "none", "Keys of encrypted documents among peers: none, pubsub"),
  NO_MDNS(
      "net.mdnsdisabled",
      "no-mdns",
      false,
      "Do not search for peers in the local network by multicast DNS"),
  PEER_CA_FILE(
      "net.cafile",
      "peer-ca-file",
      "",
      "PEM file with the authorities that are trusted when a peer is dialled by https or wss"),
  PEERS_ON_API(
      "net.onapi",
      "peers-on-api",
      false,
      "Accept peers by WebSocket at the address of the HTTP API"),
  P2P_ADDRESSES(
      "net.p2paddresses",
      "p2paddr",
      List.of("/ip4/127.0.0.1/tcp/9171"),
      "Addresses of the peer-to-peer network"),
  NO_P2P("net.p2pdisabled", "no-p2p", false, "No peer-to-peer network"),
  PEERS("net.peers", "peers", List.of(), "Peers to connect to"),
  PORT_MAPPING(
      "net.portmapping",
      "port-mapping",
      false,
      "Make the router forward the peer ports from the Internet, by UPnP or NAT-PMP"),
  PUB_SUB("net.pubsubenabled", null, true, "Gossip of commits among peers"),
  RELAY("net.relay", null, false, "Accepted for compatibility"),
  RELAYS("net.relays", "relay", List.of(), "Relays through which peers reach this node"),
  RELAY_SERVICE(
      "net.relayservice",
      "relay-service",
      false,
      "Relay connections between other peers, within limits"),
  SUBNET(
      "net.subnet",
      "subnet",
      "",
      "Group of nodes among which changes are announced; empty = all without a group"),
  SUBSCRIBE_USED(
      "net.subscribeused",
      "subscribe-used",
      false,
      "Also subscribe to the documents that changed last on this node"),
  RETRY_INTERVALS(
      "replicator.retryintervals",
      "replicator-retry-intervals",
      List.of("30", "60", "120", "240", "480", "960", "1920"),
      "Seconds between retries of a replicator"),
  SECRET_FILE(
      "secretfile", "secret-file", ".env", "File with secrets, relative to the working directory"),
  NO_TELEMETRY(
      "telemetry.disabled",
      "no-telemetry",
      false,
      "Accepted for compatibility: there is no telemetry");

  private final String key;
  private final @Nullable String flag;

  @SuppressWarnings("ImmutableEnumChecker") // a string, number, boolean or copied list
  private final Object initial;

  private final String summary;

  Setting(String key, @Nullable String flag, Object initial, String summary) {
    this.key = key;
    this.flag = flag;
    this.initial = initial;
    this.summary = summary;
  }

  /** Returns the key in {@code config.yaml}. */
  public String key() {
    return key;
  }

  /** Returns the name of the flag; {@code null} = none. */
  public @Nullable String flag() {
    return flag;
  }

  /** Returns a description of one line. */
  public String summary() {
    return summary;
  }

  /** Returns the flag; only for settings that have one. */
  public Flag asFlag() {
    Flag typed = typedFlag().overridable();
    return switch (this) {
      case P2P_ADDRESSES, PEERS, RELAYS, ALLOWED_HOSTS, ALLOWED_ORIGINS, TRUSTED_PROXIES ->
          typed.allowingEmpty();
      default -> typed;
    };
  }

  private Flag typedFlag() {
    String name = Objects.requireNonNull(flag, "no flag");
    boolean isSwitch = initial instanceof Boolean && this != NODE_ACP; // it takes a value
    if (isSwitch) {
      return Flag.on(name, summary);
    }
    if (initial instanceof List<?>) {
      String shown = String.join(",", initialItems());
      Flag list = this == RETRY_INTERVALS ? Flag.numbers(name, summary) : Flag.list(name, summary);
      return list.withDefault(shown.isEmpty() ? "" : "[" + shown + "]");
    }
    boolean isQuoted = !(initial instanceof Long || initial.equals(""));
    String shown = isQuoted ? "\"" + initial + "\"" : String.valueOf(initial);
    boolean isNumber = initial instanceof Long;
    return (isNumber ? Flag.number(name, summary) : Flag.text(name, summary)).withDefault(shown);
  }

  /** Returns the default: a string, a {@code Boolean}, a {@code Long} or a list of strings. */
  public Object initial() {
    return initial;
  }

  /** Returns the default of a setting that is a list. */
  public List<String> initialItems() {
    return ((List<?>) initial).stream().map(String::valueOf).toList();
  }

  /** Returns the environment variable, such as {@code DEFRA_API_ADDRESS}. */
  public String variable() {
    return variable(key);
  }

  /** Returns the environment variable for a key in {@code config.yaml}. */
  static String variable(String key) {
    return "DEFRA_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }
}
