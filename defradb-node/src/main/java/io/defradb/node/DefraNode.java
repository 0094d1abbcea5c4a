package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.api.PublicApi;
import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.graphql.GraphqlParser;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.http.Auditor;
import io.defradb.http.HttpSettings;
import io.defradb.http.acme.CertificateRenewal;
import io.defradb.http.audit.AuditLog;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.connection.HttpServer;
import io.defradb.http.dispatch.HttpStats;
import io.defradb.http.endpoint.node.NodeControl;
import io.defradb.http.endpoint.store.StoreControl;
import io.defradb.http.login.Logins;
import io.defradb.http.tls.TlsContext;
import io.defradb.http.tls.TlsSettings;
import io.defradb.identity.Identity;
import io.defradb.identity.PublicIdentity;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Replication;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.service.PeerServices;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.rocksdb.StoreFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A running DefraDB server, which starts and stops the store, the database, the peer-to-peer
 * network and the HTTP API. The command line starts one per process; a program may run several,
 * each with its own directory. Safe for use by many threads.
 */
@PublicApi
public final class DefraNode implements AutoCloseable {
  private static final Logger LOG = Loggers.get("node");
  private static final int WARM_UP_DELAY_MILLIS = 5_000;

  /**
   * The number of workers if writes wait for the disk or for a chain. Threads that wait need no
   * core, and one sync or block serves all of them.
   */
  private static final int WORKERS_THAT_SYNC = 16;

  private final NodeConfig config;
  private volatile NodeKeys keys;
  private final SecureRandom random;
  private final HeapBudget memory;
  private final EventBus events = new EventBus();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final HttpStats stats;
  private final Semaphore verifying = new Semaphore(1);
  private volatile @Nullable MetricsPage metrics;
  private volatile DatabaseServices databaseServices;
  private volatile @Nullable NetworkServices network;
  private volatile @Nullable MqttIntake mqtt;
  private @Nullable HttpServer server;
  private volatile @Nullable CertificateRenewal renewal;
  private volatile Auditor auditor = Auditor.NONE;
  private volatile @Nullable String administratorKey;
  private boolean isClosed;

  private DefraNode(
      NodeConfig config,
      NodeKeys keys,
      KeyValueStore files,
      SecureRandom random,
      HttpStats stats,
      HeapBudget memory) {
    this.config = config;
    this.keys = keys;
    this.random = random;
    this.stats = stats;
    this.memory = memory;
    this.databaseServices = open(files);
    this.network = openNetwork();
  }

  /** Returns a builder for a node inside a Java program. */
  public static DefraNodeBuilder builder() {
    return new DefraNodeBuilder();
  }

  /**
   * Starts a node; when this returns, it responds to requests. Its address is bound on a second
   * thread and the store's files are opened on a third, while the keys are opened. Unlike {@link
   * #builder}, it tunes the native memory allocator of the whole process for the store.
   *
   * @throws DefraException with a text for the user: unusable keys, a store in use, an address in
   *     use
   */
  public static DefraNode start(NodeConfig config) {
    return start(config, null);
  }

  /**
   * Starts a node like {@link #start(NodeConfig)}, and makes it join a fleet. If the token's hub is
   * unavailable, this returns after ten seconds, and the node joins later. A member ignores the
   * token.
   *
   * @param joinToken the token of an invitation; {@code null} = none
   * @throws DefraException also if the token is damaged, or if the hub rejects it
   */
  public static DefraNode start(NodeConfig config, @Nullable String joinToken) {
    NativeMemory.returnLargeBlocks();
    return startInApplication(config, joinToken);
  }

  /** Starts a node without changing settings of the process. */
  static DefraNode startInApplication(NodeConfig config, @Nullable String joinToken) {
    StartChecks.check(config);
    MqttSetup.check(config);
    if (joinToken != null) {
      DisabledFleet.of(config)
          .ifPresent(disabled -> {
            throw disabled.error();
          });
    }
    CertificateRenewal renewal = obtainCertificate(config.api().tls());
    var stats = new HttpStats();
    var memory = new HeapBudget(HeapLimits.ofProcess().requestBytes());
    var httpServer = new FutureTask<HttpServer>(() -> bind(config, stats, memory));
    var files = new FutureTask<KeyValueStore>(StoreOpener.location(config)::openFiles);
    var threads = new DaemonThreads("start");
    threads.newThread(files).start();
    threads
        .newThread(() -> {
          httpServer.run();
          prepareRequests();
        })
        .start();
    DefraNode node;
    try {
      var random = new SecureRandom();
      NodeKeys keys = keys(config, files, random);
      KeyValueStore store = done(files);
      awaitBinding(httpServer, store);
      node = new DefraNode(config, keys, store, random, stats, memory);
    } catch (RuntimeException | Error failure) {
      closeWhenDone(httpServer);
      throw failure;
    }
    try {
      node.listen(done(httpServer), joinToken);
      if (renewal != null) {
        node.renewal = renewal;
        renewal.start(node::refreshCertificate, stats.taskFailures());
      }
      return node;
    } catch (RuntimeException | Error failure) {
      node.close();
      throw failure;
    }
  }

  private static @Nullable CertificateRenewal obtainCertificate(NodeConfig.@Nullable Tls tls) {
    return tls == null || tls.acme() == null
        ? null
        : CertificateRenewal.open(tls.acme(), InstantSource.system(), new DaemonThreads("acme"));
  }

  private void refreshCertificate() {
    PeerServices peers = peers();
    if (peers != null) {
      peers.refreshCertificate();
    }
    Objects.requireNonNull(server).tls().ifPresent(TlsContext::refresh);
  }

  private static NodeKeys keys(
      NodeConfig config, Future<KeyValueStore> files, SecureRandom random) {
    try {
      return NodeKeys.open(config, random);
    } catch (RuntimeException | Error failure) {
      closeWhenDone(files);
      throw failure;
    }
  }

  /** Waits for the address, so that a start which cannot get it stores no owner. */
  private static void awaitBinding(Future<HttpServer> server, KeyValueStore files) {
    try {
      done(server);
    } catch (RuntimeException | Error failure) {
      files.close();
      throw failure;
    }
  }

  /** Loads classes for which the first request would have to wait, while the store is opened. */
  private static void prepareRequests() {
    GraphqlParser.prepare();
  }

  private static HttpServer bind(NodeConfig config, HttpStats stats, HeapBudget memory) {
    NodeConfig.Api api = config.api();
    NodeConfig.Tls tls = api.tls();
    var settings =
        HttpSettings.of(
                api.host(),
                api.port(),
                api.allowedOrigins(),
                api.allowedHosts(),
                tls == null
                    ? null
                    : new TlsSettings(tls.first(), tls.second(), api.logins().clientAuthorities()))
            .withQueryTimes(api.queryTimeout(), api.slowQuery());
    if (config.store().durability() == NodeConfig.Durability.SYNC || config.acp().usesSourceHub()) {
      settings = settings.withWorkers(WORKERS_THAT_SYNC);
    }
    var server = new HttpServer(settings, new DaemonThreads("http"), stats, memory);
    server.bind();
    return server;
  }

  private static <T> T done(Future<T> part) {
    try {
      return part.get();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw new IllegalStateException(failure.getCause());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.UNAVAILABLE, "the start was interrupted");
    }
  }

  private static void closeWhenDone(Future<? extends AutoCloseable> part) {
    try {
      done(part).close();
    } catch (Exception another) {
      LOG.debug("Cleaning up after a failed start failed, too", another);
    }
  }

  private DatabaseServices open(KeyValueStore files) {
    return DatabaseServices.open(
        config, keys, files, events, memory, InstantSource.system(), random);
  }

  /** Creates the peer-to-peer services; {@code null} if the network is disabled. */
  private @Nullable NetworkServices openNetwork() {
    PrivateKey key = keys.peer();
    try {
      if (key == null) {
        return null;
      }
      var services = NetworkServices.open(config, keys, key, databaseServices, events, random);
      services.fleet().watch(stats.taskFailures());
      return services;
    } catch (RuntimeException | Error failure) {
      databaseServices.close();
      throw failure;
    }
  }

  @Nullable PeerServices peers() {
    NetworkServices services = network;
    return services == null ? null : services.peers();
  }

  private List<TaskFailures> taskFailures() {
    var parts =
        new ArrayList<>(List.of(databaseServices.engine().taskFailures(), stats.taskFailures()));
    PeerServices peers = peers();
    if (peers != null) {
      parts.add(peers.links().host().loop().taskFailures());
    }
    return parts;
  }

  private @Nullable Replication replication() {
    PeerServices peers = peers();
    return peers == null ? null : peers.replication();
  }

  private CallerChecks callerChecks() {
    Identity identity = keys.identity();
    String did = identity == null ? "" : identity.did();
    InstantSource clock = InstantSource.system();
    var tokens = new NodeAuthenticator(clock, did, httpAddress(), config.api().tokenAudiences());
    NetworkServices services = network;
    var logins =
        new Logins(
            config.api().logins(),
            tokens,
            did,
            databaseServices.database(),
            () -> services == null ? Map.of() : services.fleet().roles(),
            clock);
    return new CallerChecks(logins, auditor, random);
  }

  private void listen(HttpServer httpServer, @Nullable String joinToken) {
    server = httpServer;
    installAdministratorKey();
    AuditSettings audit = config.api().audit();
    if (audit != null) {
      auditor = new AuditLog(audit, InstantSource.system());
    }
    NetworkServices services = network;
    if (services != null) {
      services.listen(joinToken);
      services.peers().awaitPeers();
    }
    startMqtt();
    if (services != null && config.net().reach().isOnApi()) {
      httpServer.servePeers(this::adopt);
    }
    httpServer.serve(
        databaseServices.httpApi(
            new Control(), callerChecks(), replication(), config.api().hasConsole()));
    String url = loggedUrl(httpServer);
    LOG.atInfo()
        .addKeyValue("PlaygroundEnabled", config.api().hasConsole())
        .log("Providing HTTP API at " + url);
    LOG.info("Providing GraphQL endpoint at {}/api/v0/graphql", url);
    if (config.api().hasConsole()) {
      LOG.info("Providing the console at {}/", url);
    }
    exposure().warnings().forEach(LOG::warn);
    scheduleWarmUp(peers());
  }

  private ExposureCheck exposure() {
    return new ExposureCheck(
        httpAddress(),
        config.api().tls() != null,
        databaseServices.nodeAccess() != NodeAccess.Status.NOT_CONFIGURED,
        config.api().logins());
  }

  private void installAdministratorKey() {
    if (exposure().needsAdministratorKey()) {
      administratorKey = new AdministratorKey(config, random).install(databaseServices.database());
    }
  }

  private void adopt(UpgradedConnection connection) {
    Objects.requireNonNull(peers(), "a purge is replacing the network").adopt(connection);
  }

  private @Nullable FleetServices fleetServices() {
    NetworkServices services = network;
    return services == null ? null : services.fleet();
  }

  private void startMqtt() {
    FleetServices fleet = fleetServices();
    MqttIntake intake =
        MqttSetup.start(config, databaseServices.database(), fleet, keys.identity());
    mqtt = intake;
    if (fleet != null && intake != null) {
      fleet.watch(intake);
    }
  }

  /**
   * Runs the warm-up when peers are expected, but not before a pause: the first request often
   * arrives at once, and would share its core.
   */
  private void scheduleWarmUp(@Nullable PeerServices peerServices) {
    if (peerServices != null) {
      long earliest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WARM_UP_DELAY_MILLIS);
      var threads = new DaemonThreads("warm-up");
      peerServices.warmUpForPeers(task -> threads.newThread(() -> runAt(earliest, task)).start());
    }
  }

  /** Waits until {@link System#nanoTime} reaches a time, then runs a task unless the node stops. */
  private void runAt(long nanos, Runnable task) {
    try {
      if (!stopped.await(nanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        task.run();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private String loggedUrl(HttpServer listening) {
    String host = config.api().host().isEmpty() ? "0.0.0.0" : config.api().host();
    return (listening.isSecure() ? "https://" : "http://")
        + host
        + ":"
        + listening.address().getPort();
  }

  /** Returns the address of the HTTP API. */
  public InetSocketAddress httpAddress() {
    if (server == null) {
      throw new IllegalStateException("the node is not listening");
    }
    return server.address();
  }

  /** Returns the URL of the HTTP API for clients on this machine. */
  public URI url() {
    InetSocketAddress address = httpAddress();
    String host = address.getAddress().isAnyLocalAddress() ? "localhost" : config.api().host();
    String scheme = config.api().tls() == null ? "http" : "https";
    try {
      return new URI(scheme, null, host, address.getPort(), null, null, null);
    } catch (URISyntaxException invalid) {
      throw new IllegalStateException("a URL cannot contain the host name " + host, invalid);
    }
  }

  /**
   * Returns the API key with which other machines administer this node. It is empty if the node has
   * an owner, allows anonymous callers, or listens on loopback only.
   */
  public Optional<String> administratorKey() {
    return Optional.ofNullable(administratorKey);
  }

  /** Returns the multiaddrs at which peers can dial this node, each with its peer ID. */
  public List<String> peerAddresses() {
    Replication replication = replication();
    if (replication == null) {
      return List.of();
    }
    var info = replication.info();
    return info.addresses().stream().map(address -> address + "/p2p/" + info.id()).toList();
  }

  /** Returns the operations with which an operator creates and runs a fleet at this node. */
  public Fleet fleet() {
    NetworkServices services = network;
    Optional<DisabledFleet> disabled = DisabledFleet.of(config);
    return disabled.isPresent() || services == null
        ? disabled.orElseGet(DisabledFleet::withoutNetwork)
        : services.fleet().fleet();
  }

  /** Waits until the node was closed. */
  public void awaitStop() throws InterruptedException {
    stopped.await();
  }

  /**
   * Lets running requests end, then stops the node and its threads. It may be called repeatedly.
   */
  @Override
  public synchronized void close() {
    try {
      stop();
    } finally {
      if (server != null) {
        server.close();
      }
    }
  }

  /**
   * Lets running requests end, disconnects from peers and closes the store, but leaves idle threads
   * to {@link #close}. A process that is about to end needs no more than this.
   */
  public synchronized void stop() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      if (renewal != null) {
        renewal.close();
      }
      if (server != null) {
        server.stop();
      }
      Optional.ofNullable(mqtt).ifPresent(MqttIntake::close);
      NetworkServices services = network;
      if (services != null) {
        services.close();
      }
      databaseServices.close();
    } finally {
      stopped.countDown();
    }
  }

  /**
   * Empties the node in place: it keeps its keys and address, and gets a new feed. If this fails,
   * the node cannot serve requests any more and stops.
   */
  private synchronized void purge() {
    if (isClosed || server == null) {
      return;
    }
    boolean hasConsole = config.api().hasConsole();
    server.replaceApi(
        databaseServices.unavailableHttpApi(
            new Control(), callerChecks(), replication(), hasConsole),
        1);
    try {
      renew();
      server.replaceApi(
          databaseServices.httpApi(new Control(), callerChecks(), replication(), hasConsole), 0);
    } catch (RuntimeException | Error failure) {
      LOG.error("The purge failed, stopping the node");
      new DaemonThreads("end").newThread(this::close).start(); // the caller gets a response
      throw failure;
    }
    scheduleWarmUp(peers());
  }

  /** Replaces the database services and peers, on an empty store. */
  private void renew() {
    Optional.ofNullable(mqtt).ifPresent(MqttIntake::close);
    NetworkServices services = network;
    if (services != null) {
      services.close();
      network = null;
    }
    databaseServices.close();
    if (!config.store().isInMemory()) {
      deleteStore(config.store().directory());
    }
    databaseServices = open(StoreOpener.location(config).openFiles());
    installAdministratorKey();
    services = openNetwork();
    network = services;
    if (services != null) {
      services.listen(null);
    }
    startMqtt();
  }

  private static void deleteStore(Path directory) {
    try {
      StoreFolder.deleteStore(directory);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The functions of the node that endpoints may use. */
  private final class Control implements NodeControl {
    @Override
    public AdmittedPeers admittedPeers() {
      NetworkServices services = network;
      return services == null ? NodeControl.super.admittedPeers() : services.admitted();
    }

    @Override
    public Optional<PublicIdentity> identity() {
      return Optional.ofNullable(keys.identity())
          .map(identity ->
              new PublicIdentity(identity.privateKey().publicKey().text(), identity.did()));
    }

    @Override
    public boolean isDevelopment() {
      return config.isDevelopment();
    }

    @Override
    public void purge() {
      DefraNode.this.purge();
    }

    @Override
    public void dump() {
      databaseServices.dump();
    }

    @Override
    public Optional<ErrorCode> storeFailure() {
      return databaseServices.store().failure().map(DefraException::code);
    }

    @Override
    public boolean isAuditWritable() {
      return auditor.isWritable();
    }

    @Override
    public Fleet fleet() {
      return DefraNode.this.fleet();
    }

    @Override
    public Optional<MqttIntake> mqtt() {
      return Optional.ofNullable(mqtt);
    }

    @Override
    public Map<String, List<MqttIntake.Rejection>> mqttSamples() {
      return Optional.ofNullable(fleetServices()).map(FleetServices::mqttSamples).orElse(Map.of());
    }

    @Override
    public List<MqttIntake.Preview> tryMqtt(
        String yaml, Map<String, String> labels, String topic, Bytes payload) {
      MqttReader.Trial trial =
          yaml.isBlank()
              ? new MqttReader.Trial(MqttSetup.source(config, fleetServices()), List.of())
              : MqttReader.parseForTrial(yaml, topic, labels);
      return MqttSetup.preview(trial, databaseServices.database(), topic, payload);
    }

    @Override
    public StoreControl store() {
      return new RunningStore(
          () -> databaseServices.engine(),
          key -> keys = keys.replaceEncryption(config, key),
          random,
          verifying);
    }

    @Override
    public String metrics() {
      MetricsPage page = metrics;
      if (page == null) { // if two scrapes create one each, either will do
        page =
            new MetricsPage(
                stats,
                () -> databaseServices.store(),
                () -> databaseServices.database(),
                () -> databaseServices.lastSeq(),
                () -> databaseServices.consumers(),
                () -> databaseServices.retention().summaries(),
                DefraNode.this::peers,
                () -> fleet().status());
        page.registerMqtt(this::mqtt);
        page.registerTasks(DefraNode.this::taskFailures);
        page.registerTls(
            Objects.requireNonNull(server), () -> renewal == null ? 0 : renewal.failures());
        if (!config.store().isInMemory()) {
          page.registerDisk(config.store().directory());
        }
        metrics = page;
      }
      return page.print();
    }
  }
}
