package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.api.PublicApi;
import io.defradb.crypto.KeyType;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a node inside a Java program. By default, the node stores its documents in
 * memory, serves HTTP on a free loopback port, and has neither peers nor a console. {@link
 * NodeConfig} has the settings that are missing here.
 */
@PublicApi
public final class DefraNodeBuilder {
  private static final int PORT_MAX = 65_535;
  private static final int TRANSACTION_RETRIES_MAX = 5;
  private static final List<Duration> REPLICATOR_BACKOFF =
      Stream.of(30, 60, 120, 240, 480, 960, 1920).map(Duration::ofSeconds).toList();

  private final List<String> listenAddresses = new ArrayList<>();
  private final List<String> peers = new ArrayList<>();
  private @Nullable Path directory;
  private NodeConfig.@Nullable KeyringFolder keyring;
  private NodeConfig.Durability durability = NodeConfig.Durability.SYNC;
  private String httpHost = "127.0.0.1";
  private int httpPort;
  private NodeConfig.@Nullable Tls tls;
  private @Nullable Identity owner;
  private @Nullable String joinToken;
  private boolean hasConsole;
  private boolean hasKeyExchange;
  private boolean isDevelopment;
  private boolean allowsAnonymous;
  private boolean allowsPublicDocuments;

  DefraNodeBuilder() {}

  /**
   * Stores documents and keys on disk, both encrypted, as {@code defradb start --rootdir} does.
   *
   * @param root is created if it is missing
   * @param keyringSecret the password of the keys; it must not be empty
   */
  public DefraNodeBuilder directory(Path root, String keyringSecret) {
    directory = root.toAbsolutePath();
    keyring = new NodeConfig.KeyringFolder(directory.resolve("keys"), keyringSecret);
    return this;
  }

  /** Sets the failure that an acknowledged write survives; by default a power failure. */
  public DefraNodeBuilder durability(NodeConfig.Durability durability) {
    this.durability = durability;
    return this;
  }

  /**
   * Sets the address of the HTTP API. Clients on other machines need a login, such as {@link
   * DefraNode#administratorKey} or the identity of the {@link #owner}.
   *
   * @param port 0 = any free port
   */
  public DefraNodeBuilder http(String host, int port) {
    if (port < 0 || port > PORT_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "the HTTP port must be from 0 to " + PORT_MAX, "Port", port);
    }
    httpHost = host;
    httpPort = port;
    return this;
  }

  /** Serves HTTPS with a certificate chain and its private key, both in PEM files. */
  public DefraNodeBuilder tls(Path certificates, Path privateKey) {
    tls = new NodeConfig.Tls(certificates, privateKey);
    return this;
  }

  /** Enables node access control, with the identity that owns the node. */
  public DefraNodeBuilder owner(Identity owner) {
    this.owner = owner;
    return this;
  }

  /** Serves clients on other machines without a login, like those on this machine. */
  public DefraNodeBuilder allowAnonymous() {
    allowsAnonymous = true;
    return this;
  }

  /**
   * Lets callers without an identity create documents of types with a policy. Everybody can read,
   * update and delete these documents.
   */
  public DefraNodeBuilder allowPublicDocuments() {
    allowsPublicDocuments = true;
    return this;
  }

  /** Serves the console to browsers. */
  public DefraNodeBuilder withConsole() {
    hasConsole = true;
    return this;
  }

  /**
   * Accepts connections of peers.
   *
   * @param address a multiaddr, such as {@code /ip4/127.0.0.1/tcp/9171}; port 0 = any free port
   */
  public DefraNodeBuilder listenForPeers(String address) {
    listenAddresses.add(address);
    return this;
  }

  /**
   * Keeps a connection to a peer.
   *
   * @param address a multiaddr that ends with {@code /p2p/} and the peer's ID
   */
  public DefraNodeBuilder peer(String address) {
    peers.add(address);
    return this;
  }

  /** Joins a fleet with the token of an invitation. A member ignores the token. */
  public DefraNodeBuilder join(String token) {
    joinToken = token;
    return this;
  }

  /** Exchanges the keys of encrypted documents with the peers that may read them. */
  public DefraNodeBuilder exchangeKeys() {
    hasKeyExchange = true;
    return this;
  }

  /** Allows clients to purge the node, and gives a node in memory an identity that signs. */
  public DefraNodeBuilder development() {
    isDevelopment = true;
    return this;
  }

  /**
   * Starts the node, which responds to requests when this returns.
   *
   * @throws DefraException if the secret is wrong, or if the directory or an address is in use
   */
  public DefraNode start() {
    Path root = directory == null ? unusedDirectory() : directory;
    var logins =
        new LoginSettings(false, Duration.ZERO, null, null, List.of(), allowsAnonymous, null);
    return DefraNode.startInApplication(
        new NodeConfig(
            root,
            new NodeConfig.Api(httpHost, httpPort, List.of(), tls, hasConsole).with(logins, null),
            new NodeConfig.Store(
                directory == null, root.resolve("data"), keyring != null, durability),
            new NodeConfig.Keys(keyring, /* isSigning= */ true, KeyType.SECP256K1),
            new NodeConfig.Net(
                !listenAddresses.isEmpty() || !peers.isEmpty() || joinToken != null,
                listenAddresses,
                peers,
                /* hasPubSub= */ true,
                /* hasRelay= */ false,
                hasKeyExchange,
                REPLICATOR_BACKOFF),
            new NodeConfig.Acp(
                owner != null,
                "local",
                owner,
                NodeAccess.Scope.NODE,
                NodeConfig.SourceHub.DEFAULT,
                allowsPublicDocuments),
            TRANSACTION_RETRIES_MAX,
            isDevelopment,
            /* nativeDirectory= */ null),
        joinToken);
  }

  /** Returns a root for a node in memory, which never creates it. */
  private static Path unusedDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"), "defradb-" + UUID.randomUUID());
  }
}
