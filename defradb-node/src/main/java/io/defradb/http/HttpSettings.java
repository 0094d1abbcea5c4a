package io.defradb.http;

import io.defradb.file.OpenFileLimits;
import io.defradb.heap.HeapLimits;
import io.defradb.http.tls.TlsSettings;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings and limits of the HTTP server.
 *
 * @param host address to listen on; empty = all
 * @param port 0 = any free port
 * @param allowedHosts names that browsers may use, in addition to the node's own
 * @param bodyBytesMax size of a request body; a longer one gets status 413
 * @param workers threads that run endpoints, besides those of long queries; more than the number of
 *     cores delays all requests, health checks included
 * @param waitingMax requests waiting for a worker; a further one gets status 503
 * @param longQueriesMax long queries that run or wait for their turn; a further one gets status 503
 * @param queryMax time limit of a query; zero = none
 * @param slowQueryMin time from which a query is logged; zero = never
 * @param connectionsMax open connections; a further one displaces an idle one, or is closed at once
 * @param headMax time limit of a TLS handshake, and from the first byte of a request to the end of
 *     its headers
 * @param stallMax how long a client may pause while it sends a body or reads a response
 * @param idleMax how long a connection may stay open between requests
 * @param certificateCheck interval at which the TLS files are checked for a renewed certificate
 */
public record HttpSettings(
    String host,
    int port,
    List<String> allowedOrigins,
    List<String> allowedHosts,
    @Nullable TlsSettings tls,
    int bodyBytesMax,
    int workers,
    int waitingMax,
    int longQueriesMax,
    Duration queryMax,
    Duration slowQueryMin,
    int connectionsMax,
    Duration headMax,
    Duration stallMax,
    Duration idleMax,
    Duration certificateCheck) {

  public HttpSettings {
    allowedOrigins = List.copyOf(allowedOrigins);
    allowedHosts = List.copyOf(allowedHosts);
  }

  /** Returns settings with the default limits. */
  public static HttpSettings of(
      String host,
      int port,
      List<String> allowedOrigins,
      List<String> allowedHosts,
      @Nullable TlsSettings tls) {
    int cores = Runtime.getRuntime().availableProcessors();
    return new HttpSettings(
        host,
        port,
        allowedOrigins,
        allowedHosts,
        tls,
        HeapLimits.ofProcess().bodyBytesMax(),
        cores + 1,
        1024,
        512,
        Duration.ofMinutes(1),
        Duration.ZERO,
        OpenFileLimits.ofProcess().httpConnections(),
        Duration.ofSeconds(30),
        Duration.ofSeconds(60),
        Duration.ofMinutes(5),
        Duration.ofSeconds(10));
  }

  /** Returns a copy with another {@link #queryMax} and {@link #slowQueryMin}. */
  public HttpSettings withQueryTimes(Duration max, Duration slowMin) {
    return with(workers, max, slowMin);
  }

  /** Returns a copy with another number of {@link #workers}. */
  public HttpSettings withWorkers(int count) {
    return with(count, queryMax, slowQueryMin);
  }

  private HttpSettings with(int newWorkers, Duration newQueryMax, Duration newSlowQueryMin) {
    return new HttpSettings(
        host,
        port,
        allowedOrigins,
        allowedHosts,
        tls,
        bodyBytesMax,
        newWorkers,
        waitingMax,
        longQueriesMax,
        newQueryMax,
        newSlowQueryMin,
        connectionsMax,
        headMax,
        stallMax,
        idleMax,
        certificateCheck);
  }
}
