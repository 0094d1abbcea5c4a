package io.defradb.streams.query;

import io.defradb.streams.run.RunningExample;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Properties;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.state.HostInfo;
import picocli.CommandLine.Option;

/**
 * The command line options of the HTTP server through which a Kafka Streams example serves
 * interactive queries. It also runs such an example.
 */
public final class QueryServerOptions {
  @Option(
      names = "--host",
      description =
          "The address on which this instance listens and others reach it (default:"
              + " ${DEFAULT-VALUE}).")
  private String host = "127.0.0.1";

  @Option(
      names = "--port",
      description = "The HTTP port; 0 = no queries (default: ${DEFAULT-VALUE}).")
  private int port;

  /** Creates the options. {@code defaultPort} is used if the user sets none. */
  public QueryServerOptions(int defaultPort) {
    this.port = defaultPort;
  }

  /**
   * Runs the application and serves queries about {@code table} until it ends. Returns the exit
   * code.
   */
  public int await(Topology topology, Properties settings, QueryableTable table)
      throws InterruptedException, IOException {
    if (port == 0) {
      return RunningExample.await(topology, settings);
    }
    settings.put(StreamsConfig.APPLICATION_SERVER_CONFIG, host + ":" + port);
    var streams = new KafkaStreams(topology, settings);
    var queries = new TableQueries(streams, new HostInfo(host, port), table);
    var server = new TableServer(new InetSocketAddress(host, port), queries, table.path());
    server.start();
    return RunningExample.await(streams, server);
  }
}
