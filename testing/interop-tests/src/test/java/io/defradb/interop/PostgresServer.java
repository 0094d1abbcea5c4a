package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL server with logical decoding, on a loopback port, that trusts every client. */
public final class PostgresServer implements AutoCloseable {
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  /** PostgreSQL refuses to run as root. */
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path folder;
  private final int port = FreePorts.next();
  private final Thread stopAtExit = new Thread(this::stop);

  /**
   * Starts a server. If PostgreSQL is not installed, the test is skipped.
   *
   * @param folder empty, in a folder that every user can enter
   */
  public PostgresServer(Path folder) throws IOException {
    Optional<Path> found = programs();
    assumeTrue(found.isPresent(), "needs PostgreSQL in " + DEBIAN + " or on the PATH");
    this.programs = found.orElseThrow();
    this.folder = folder;
    if (IS_ROOT) {
      Files.setOwner(
          folder,
          folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    run(
        "initdb",
        "-D",
        "data",
        "-U",
        "postgres",
        "-A",
        "trust",
        "-E",
        "UTF8",
        "--no-locale",
        "--no-sync");
    String options = "-h 127.0.0.1 -p " + port + " -k '' -F -c wal_level=logical";
    run("pg_ctl", "start", "-D", "data", "-l", "server.log", "-t", "180", "-o", options);
    Runtime.getRuntime().addShutdownHook(stopAtExit);
  }

  private static Optional<Path> programs() throws IOException {
    List<Path> folders = new ArrayList<>();
    if (Files.isDirectory(DEBIAN)) {
      try (Stream<Path> versions = Files.list(DEBIAN)) {
        versions.sorted(Comparator.reverseOrder()).forEach(it -> folders.add(it.resolve("bin")));
      }
    }
    Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(Path::of)
        .forEach(folders::add);
    return folders.stream().filter(it -> Files.isExecutable(it.resolve("initdb"))).findFirst();
  }

  public int port() {
    return port;
  }

  /** Creates a database, and returns a connection to it whose time zone is UTC. */
  public Connection create(String database) throws SQLException {
    try (Connection first = connect("postgres")) {
      execute(first, "CREATE DATABASE " + database);
    }
    Connection connection = connect(database);
    execute(connection, "SET TIME ZONE 'UTC'");
    return connection;
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
    }
  }

  private Connection connect(String database) throws SQLException {
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + database;
    return DriverManager.getConnection(url, "postgres", "");
  }

  private void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as("%s: %s", command, output).isZero();
  }

  private void stop() {
    try {
      run("pg_ctl", "stop", "-D", "data", "-m", "immediate");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(stopAtExit);
    stop();
  }
}
