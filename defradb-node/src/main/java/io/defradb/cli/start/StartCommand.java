package io.defradb.cli.start;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.StartChecks;
import io.defradb.replication.service.PeerNetwork;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The CLI command {@code defradb start}, which runs a database node in the foreground until a
 * signal stops it.
 */
public final class StartCommand {
  /**
   * The system property, set by the launcher, for the directory where native libraries are unpacked
   * once.
   */
  private static final String NATIVES = "defradb.native.directory";

  /** The exit code of the JVM when memory runs out. */
  private static final int NO_MEMORY_EXIT_CODE = 3;

  private static final String STARS = "*".repeat(68);

  private static final List<Setting> SETTINGS =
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
          Setting.ALLOWED_ORIGINS,
          Setting.BACKUP_FOLDER,
          Setting.DEFAULT_KEY_TYPE,
          Setting.DEVELOPMENT,
          Setting.DOCUMENT_ACP_TYPE,
          Setting.DOCUMENT_TOPICS,
          Setting.CACHE_SIZE,
          Setting.DURABILITY,
          Setting.KEY_EXCHANGE,
          Setting.MAX_TXN_RETRIES,
          Setting.MQTT_CA_FILE,
          Setting.MQTT_CERT_FILE,
          Setting.MQTT_FILE,
          Setting.MQTT_USERNAME,
          Setting.NO_ENCRYPTION,
          Setting.NO_CONSOLE,
          Setting.NO_HOLE_PUNCHING,
          Setting.NO_MDNS,
          Setting.NO_P2P,
          Setting.NO_SIGNING,
          Setting.NO_TELEMETRY,
          Setting.NODE_ACP,
          Setting.NODE_ACP_SCOPE,
          Setting.P2P_ADDRESSES,
          Setting.PEERS,
          Setting.PEER_CA_FILE,
          Setting.PEERS_ON_API,
          Setting.PORT_MAPPING,
          Setting.PRIVATE_KEY_PATH,
          Setting.PUBLIC_KEY_PATH,
          Setting.QUERY_TIMEOUT,
          Setting.SLOW_QUERY,
          Setting.RELAYS,
          Setting.RELAY_SERVICE,
          Setting.RETRY_INTERVALS,
          Setting.SIGN_WHOLE_COMMITS,
          Setting.STORE,
          Setting.SUBNET,
          Setting.SUBSCRIBE_USED,
          Setting.TLS,
          Setting.TLS_ACCEPT_TERMS,
          Setting.TLS_DOMAINS,
          Setting.TLS_EMAIL,
          Setting.VALUE_LOG_FILE_SIZE);

  /** Advice for errors whose text, taken from the Go node, names only the problem. */
  private static final Map<ErrorCode, String> ADVICE =
      Map.of(
          ErrorCode.ADDRESS_IN_USE,
          "Another program, maybe a node, uses this address; choose others with --url and"
              + " --p2paddr",
          ErrorCode.DECRYPTION_FAILED,
          "DEFRA_KEYRING_SECRET is missing, or is not the password of this node's first start; set"
              + " it in the environment or in a file .env",
          ErrorCode.ENCRYPTION_KEY_MISMATCH,
          "The store uses another encryption-key, or none; the keyring keeps replaced"
              + " keys as .encryption-key.1 and so on",
          ErrorCode.STORAGE_LOCKED,
          "Another node uses this root directory; choose another one with --rootdir");

  private StartCommand() {}

  public static Command command() {
    return Command.named("start", "Start a DefraDB node", StartCommand::run)
        .with(
            Stream.concat(
                    SETTINGS.stream().map(Setting::asFlag),
                    Stream.of(
                        Flag.text(
                                "identity",
                                "Identity that starts the node: a private key file or key in hex")
                            .withShorthand('i'),
                        Flag.on("new-store", "Start empty although this node has had a store"),
                        Flag.text("join", "Token of a fleet to join, also in DEFRA_JOIN")))
                .toArray(Flag[]::new));
  }

  private static void run(Call call) {
    Preloader.start();
    Settings settings = Settings.of(call);
    LogSettingsReader.apply(settings);
    if (settings.isOn(Setting.DEVELOPMENT)) {
      printBanner(call.console().err());
    }
    NodeConfig config = NodeConfigs.of(settings, natives());
    String joinToken = settings.joinToken().orElse(null);
    StartChecks.requireUsableFolder(config);
    List<String> warnings = StartWarnings.of(settings, config, call.isOn("new-store"));
    var attempt = new StartAttempt(settings, config);
    attempt.begin(call.isOn("new-store"));
    Logger log = Loggers.get("cli");
    var hook = ShutdownHook.install(log);
    log.atInfo()
        .addKeyValue("Version", PeerNetwork.VERSION)
        .addKeyValue("Folder", config.rootDirectory())
        .log("Starting DefraDB");
    warnings.forEach(log::warn);
    if (!settings.keptFlags().isEmpty()) {
      log.info(
          "Protections of an earlier start stay on: {}. To end a protection, set its flag to false, or to none if it takes a name",
          String.join(" ", settings.keptFlags()));
    }
    endWithoutMemory(call.console().err());
    try (hook;
        DefraNode node = start(config, joinToken, attempt)) {
      attempt.succeeded(log);
      ReadyFile.create(call.console());
      hook.started(node);
      node.awaitStop();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (DefraException failure) {
      Optional.ofNullable(ADVICE.get(failure.code())).ifPresent(log::error);
      throw failure;
    }
  }

  private static DefraNode start(
      NodeConfig config, @Nullable String joinToken, StartAttempt attempt) {
    try {
      return DefraNode.start(config, joinToken);
    } catch (RuntimeException failure) {
      attempt.failed(failure);
      throw failure;
    }
  }

  /**
   * Ends the process when memory runs out, so that its supervisor restarts it. The launcher
   * configures the JVM to do so; this is for nodes that were started without it.
   */
  private static void endWithoutMemory(PrintStream err) {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      if (!(failure instanceof OutOfMemoryError)) {
        failure.printStackTrace(err);
        return;
      }
      try {
        err.println("Error: out of memory, stopping the node: " + failure.getMessage());
      } finally {
        Runtime.getRuntime().halt(NO_MEMORY_EXIT_CODE);
      }
    });
  }

  /** Returns the folder of the unpacked native libraries; {@code null} = none. */
  public static @Nullable Path natives() {
    String directory = System.getProperty(NATIVES, "");
    return directory.isEmpty() ? null : Path.of(directory);
  }

  private static void printBanner(PrintStream err) {
    err.println(STARS);
    err.println("DEVELOPMENT MODE IS ENABLED");
    err.println("Everyone who may administer this node can purge all its data.");
    err.println("Not for production.");
    err.println(STARS);
  }
}
