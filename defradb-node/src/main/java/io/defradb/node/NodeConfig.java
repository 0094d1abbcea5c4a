package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.api.PublicApi;
import io.defradb.crypto.KeyType;
import io.defradb.engine.StoreLocation;
import io.defradb.http.acme.AcmeSettings;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Identity;
import io.defradb.identity.Keyring;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The complete configuration of a node, with valid formats and resolved paths. The command line,
 * tests and embedding programs create it.
 *
 * @param rootDirectory directory for everything that belongs to the node
 * @param transactionRetriesMax how often a request is retried after a write conflict
 * @param isDevelopment allows purge, and gives a node without keyring an identity
 * @param nativeDirectory where native libraries are unpacked once; {@code null} = at every start
 */
@PublicApi
public record NodeConfig(
    Path rootDirectory,
    Api api,
    Store store,
    Keys keys,
    Net net,
    Acp acp,
    int transactionRetriesMax,
    boolean isDevelopment,
    @Nullable Path nativeDirectory,
    Mqtt mqtt) {
  /** Creates a configuration without a file or secrets for MQTT. */
  public NodeConfig(
      Path rootDirectory,
      Api api,
      Store store,
      Keys keys,
      Net net,
      Acp acp,
      int transactionRetriesMax,
      boolean isDevelopment,
      @Nullable Path nativeDirectory) {
    this(
        rootDirectory,
        api,
        store,
        keys,
        net,
        acp,
        transactionRetriesMax,
        isDevelopment,
        nativeDirectory,
        Mqtt.NONE);
  }

  /**
   * The node's access to an MQTT broker. It needs the library {@code defradb-mqtt}.
   *
   * @param file the broker and its topics; {@code null} = those of the node's fleet, if any
   * @param username empty = none
   * @param password empty = none
   * @param authorities PEM with the only trusted certificates; {@code null} = the platform's
   * @param certificate PEM with the node's certificate and key; {@code null} = none
   */
  public record Mqtt(
      @Nullable Path file,
      String username,
      String password,
      @Nullable Path authorities,
      @Nullable Path certificate) {
    public static final Mqtt NONE = new Mqtt(null, "", "", null, null);

    @Override
    public String toString() {
      return "Mqtt[file=" + file + ", username=" + username + "]";
    }
  }

  /**
   * The HTTP API.
   *
   * @param host empty = all addresses
   * @param port 0 = any free port
   * @param allowedOrigins origins allowed by CORS; {@code *} = all
   * @param tls {@code null} = plain HTTP
   * @param hasConsole whether browsers get the console at the root
   * @param allowedHosts names that browsers may use, in addition to the node's own; {@code *} = any
   * @param queryTimeout time limit of a query; zero = none
   * @param backupFolder the only folder for files that exports write and imports read; {@code null}
   *     = any but the node's own
   * @param tokenAudiences the only audiences ({@code host:port}) that tokens may have; empty = any
   * @param audit {@code null} = no audit log
   * @param slowQuery time from which a query is logged; zero = never
   */
  public record Api(
      String host,
      int port,
      List<String> allowedOrigins,
      @Nullable Tls tls,
      boolean hasConsole,
      List<String> allowedHosts,
      Duration queryTimeout,
      @Nullable Path backupFolder,
      List<String> tokenAudiences,
      LoginSettings logins,
      @Nullable AuditSettings audit,
      Duration slowQuery) {
    public static final Duration QUERY_TIMEOUT = Duration.ofMinutes(1);
    public static final Duration SLOW_QUERY = Duration.ofSeconds(1);

    public Api {
      allowedOrigins = List.copyOf(allowedOrigins);
      allowedHosts = List.copyOf(allowedHosts);
      tokenAudiences = tokenAudiences.stream().map(it -> it.toLowerCase(Locale.ROOT)).toList();
    }

    /** Returns a copy with other settings for logins and the audit log. */
    public Api with(LoginSettings newLogins, @Nullable AuditSettings newAudit) {
      return new Api(
          host,
          port,
          allowedOrigins,
          tls,
          hasConsole,
          allowedHosts,
          queryTimeout,
          backupFolder,
          tokenAudiences,
          newLogins,
          newAudit,
          slowQuery);
    }

    /**
     * Creates a configuration with defaults: browsers use the node's own names, queries take at
     * most {@link #QUERY_TIMEOUT}, and backups may be anywhere but in the node's folder.
     */
    public Api(
        String host, int port, List<String> allowedOrigins, @Nullable Tls tls, boolean hasConsole) {
      this(
          host,
          port,
          allowedOrigins,
          tls,
          hasConsole,
          List.of(),
          QUERY_TIMEOUT,
          null,
          List.of(),
          LoginSettings.OPTIONAL,
          null,
          SLOW_QUERY);
    }
  }

  /**
   * Two PEM files, a certificate chain and its private key, in either order.
   *
   * @param acme how the node obtains and renews the certificate; {@code null} = the operator does.
   *     Secure WebSockets can only share these settings with the HTTP API
   */
  public record Tls(Path first, Path second, @Nullable AcmeSettings acme) {
    /** Creates settings for files that the operator provides. */
    public Tls(Path first, Path second) {
      this(first, second, null);
    }

    /** Creates settings for a certificate that the node obtains by ACME. */
    public Tls(AcmeSettings acme) {
      this(acme.certificateFile(), acme.certificateFile(), acme);
    }
  }

  /** The failure that an acknowledged write survives. */
  public enum Durability {
    /** A crash of the process. A crash of the machine can take the last second. */
    OS,
    /** A crash of the machine, by an fsync that all waiting writes share. */
    SYNC
  }

  /**
   * The store.
   *
   * @param isInMemory whether nothing is written to disk
   * @param directory directory of the data; not used in memory
   * @param isEncrypted whether values are encrypted with the keyring's encryption key, if there is
   *     a keyring
   * @param cacheBytes the native memory in which data are cached, at least 64 MiB
   */
  public record Store(
      boolean isInMemory,
      Path directory,
      boolean isEncrypted,
      Durability durability,
      long cacheBytes) {
    /** Creates settings with the smallest cache. */
    public Store(boolean isInMemory, Path directory, boolean isEncrypted, Durability durability) {
      this(isInMemory, directory, isEncrypted, durability, StoreLocation.CACHE_BYTES_MIN);
    }
  }

  /**
   * Keys and signing.
   *
   * @param keyring {@code null} = no keyring of files. Without any keyring, keys are generated at
   *     every start
   * @param isSigning whether the node's identity signs commits
   * @param defaultType key type of a newly generated node identity
   * @param signsWholeCommits see {@link io.defradb.db.Database#signWholeCommits}
   * @param systemKeyring the namespace in the keyring of the operating system, which then replaces
   *     {@code keyring}; {@code null} = not used
   */
  public record Keys(
      @Nullable KeyringFolder keyring,
      boolean isSigning,
      KeyType defaultType,
      boolean signsWholeCommits,
      @Nullable String systemKeyring) {

    /** Creates settings with the signatures of the Go node. */
    public Keys(@Nullable KeyringFolder keyring, boolean isSigning, KeyType defaultType) {
      this(keyring, isSigning, defaultType, false, null);
    }

    boolean hasKeyring() {
      return keyring != null || systemKeyring != null;
    }
  }

  /**
   * A keyring of files.
   *
   * @param hasSecret whether there is a password; the start fails without one
   * @param opener opens the keyring, while the node opens its store
   */
  public record KeyringFolder(Path directory, boolean hasSecret, Supplier<Keyring> opener) {
    /** Describes the keyring with this password. */
    public KeyringFolder(Path directory, String secret) {
      this(
          directory,
          !secret.isEmpty(),
          () -> new FileKeyring(directory, secret, new SecureRandom()));
    }
  }

  /**
   * The peer-to-peer network.
   *
   * @param hasKeyExchange whether the node requests keys of encrypted documents, and sends them to
   *     peers that may read
   * @param retryIntervals pauses between the retries of replicators; the last one repeats
   * @param webSocketTls certificate of secure WebSocket addresses; {@code null} = none
   * @param hasDiscovery whether the node announces itself in the local networks and connects to the
   *     peers there, unless only this machine can reach it
   * @param reach how peers reach this node if they cannot dial its addresses
   * @param topics the topics on which commits are announced
   */
  public record Net(
      boolean isEnabled,
      List<String> addresses,
      List<String> peers,
      boolean hasPubSub,
      boolean hasRelay,
      boolean hasKeyExchange,
      List<Duration> retryIntervals,
      @Nullable Tls webSocketTls,
      boolean hasDiscovery,
      Reach reach,
      Topics topics) {
    public Net {
      addresses = List.copyOf(addresses);
      peers = List.copyOf(peers);
      retryIntervals = List.copyOf(retryIntervals);
    }

    /** Creates a configuration without WebSocket certificate, discovery and relays. */
    public Net(
        boolean isEnabled,
        List<String> addresses,
        List<String> peers,
        boolean hasPubSub,
        boolean hasRelay,
        boolean hasKeyExchange,
        List<Duration> retryIntervals) {
      this(
          isEnabled,
          addresses,
          peers,
          hasPubSub,
          hasRelay,
          hasKeyExchange,
          retryIntervals,
          null,
          false,
          Reach.DEFAULT,
          Topics.DEFAULT);
    }
  }

  /**
   * How peers reach each other if they cannot dial each other.
   *
   * @param relays addresses, with peer IDs, of relays through which this node is reachable
   * @param isRelay whether this node relays connections between other peers, within limits
   * @param hasHolePunching whether relayed connections are replaced by direct ones
   * @param hasPortMapping whether the node makes its router forward the peer ports, by UPnP or
   *     NAT-PMP
   * @param isOnApi whether peers can connect by WebSocket at the address of the HTTP API
   * @param authorities PEM with the only certificates that are trusted in secure WebSockets; {@code
   *     null} = those of the platform
   */
  public record Reach(
      List<String> relays,
      boolean isRelay,
      boolean hasHolePunching,
      boolean hasPortMapping,
      boolean isOnApi,
      @Nullable Path authorities) {
    public static final Reach DEFAULT = new Reach(List.of(), false, true, false, false, null);

    public Reach {
      relays = List.copyOf(relays);
    }
  }

  /**
   * The topics on which nodes announce commits to subscribers.
   *
   * @param subnet name of the group of nodes that announce commits to each other; empty = the nodes
   *     without a group
   * @param documentsMax maximum number of subscribed documents with a topic of their own; changes
   *     of the others are fetched periodically
   * @param isAutomatic whether the node also subscribes to the documents changed last on it,
   *     without an explicit subscription
   */
  public record Topics(String subnet, int documentsMax, boolean isAutomatic) {
    public static final Topics DEFAULT = new Topics("", 100);

    /** Creates settings without automatic subscriptions. */
    public Topics(String subnet, int documentsMax) {
      this(subnet, documentsMax, false);
    }
  }

  /**
   * Access control.
   *
   * @param isNodeEnabled node access control; needs {@code identity}
   * @param documentType {@code none}, {@code local} or {@code source-hub}
   * @param identity the identity that starts the node
   * @param scope operations that need a relation to the node
   * @param sourceHub the chain; used with {@code source-hub} only
   * @param allowsPublicDocuments whether callers without an identity may create documents of types
   *     with a policy. Everybody can read and change these documents
   */
  public record Acp(
      boolean isNodeEnabled,
      String documentType,
      @Nullable Identity identity,
      NodeAccess.Scope scope,
      SourceHub sourceHub,
      boolean allowsPublicDocuments) {

    /**
     * Creates a configuration that protects all operations that change the node or show its
     * configuration.
     */
    public Acp(boolean isNodeEnabled, String documentType, @Nullable Identity identity) {
      this(isNodeEnabled, documentType, identity, NodeAccess.Scope.NODE, SourceHub.DEFAULT, false);
    }

    /** Returns a copy that allows public documents. */
    public Acp withPublicDocuments() {
      return new Acp(isNodeEnabled, documentType, identity, scope, sourceHub, true);
    }

    boolean usesSourceHub() {
      return documentType.equals("source-hub");
    }
  }

  /**
   * The SourceHub chain that decides on the access to documents. It needs the library {@code
   * defradb-sourcehub}.
   *
   * @param grpcAddress {@code host:port}, or {@code https://host:port} for TLS
   * @param cometRpcAddress the URL of CometBFT's RPC
   * @param keyName the keyring's entry with the key of the account that pays for transactions
   * @param profile {@code sourcehub} or {@code vera}
   * @param fee paid for each message, such as {@code 200uopen}
   * @param cacheTime how long a decision is used
   */
  public record SourceHub(
      String chainId,
      String grpcAddress,
      String cometRpcAddress,
      String keyName,
      String profile,
      String fee,
      Duration cacheTime) {
    /** The defaults, which name no chain and no key. */
    public static final SourceHub DEFAULT =
        new SourceHub(
            "",
            "localhost:9090",
            "tcp://localhost:26657",
            "",
            "sourcehub",
            "200uopen",
            Duration.ofSeconds(5));
  }
}
