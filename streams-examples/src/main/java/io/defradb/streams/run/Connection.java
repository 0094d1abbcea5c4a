package io.defradb.streams.run;

import io.defradb.streams.guard.DeadLetterHandler;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.LogAndContinueExceptionHandler;
import picocli.CommandLine.Option;

/**
 * The command line options that all Kafka Streams examples share: the Kafka brokers, and the
 * application's settings.
 */
public final class Connection {
  /**
   * Maximum length of a default ID. Kafka allows 249 characters, and Streams appends to it in topic
   * names.
   */
  private static final int ID_LENGTH_MAX = 170;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      required = true,
      description = "One or several brokers of the cluster, separated by commas.")
  String bootstrap = "";

  @Option(
      names = "--application-id",
      paramLabel = "ID",
      description =
          "Names state, offsets and internal topics; instances of one ID share the work (default:"
              + " defradb-<example>-<topic> and what is asked of it).")
  String applicationId = "";

  @Option(
      names = "--state-dir",
      paramLabel = "DIR",
      description =
          "The folder for state, which is rebuilt from Kafka if lost (default: the system's).")
  Path stateFolder = Path.of(System.getProperty("java.io.tmpdir"), "defradb-streams");

  @Option(
      names = "--dead-letters",
      paramLabel = "TOPIC",
      description =
          "Receives unreadable records, with the reason in headers; without it such a record"
              + " ends the program.")
  String deadLetters = "";

  @Option(names = "--accept-loss", description = "Continue past records that the topic has lost.")
  boolean acceptsLoss;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description =
          "Replicas of internal topics; -1 is the broker's own setting (default:"
              + " ${DEFAULT-VALUE}).")
  int replication = -1;

  @Option(
      names = {"-s", "--setting"},
      paramLabel = "KEY=VALUE",
      description =
          "Any further setting of Kafka Streams, also for security. Overrides all others. Can be"
              + " repeated.")
  Map<String, String> more = new LinkedHashMap<>();

  /**
   * Returns the settings for exactly-once processing from the first record on.
   *
   * @param example part of the default application ID
   * @param subject further parts of it: what the state depends on
   */
  public Properties settings(String example, List<String> subject) {
    var settings = new Properties();
    String id = applicationId.isEmpty() ? id(example, subject) : applicationId;
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
    settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, stateFolder.toString());
    settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    settings.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, replication);
    settings.put(StreamsConfig.consumerPrefix("auto.offset.reset"), "earliest");
    if (!deadLetters.isEmpty()) {
      settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, deadLetters);
      settings.put(
          StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
          LogAndContinueExceptionHandler.class);
      settings.put(
          StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG, DeadLetterHandler.class);
    }
    settings.putAll(more);
    return settings;
  }

  /** Returns the ID with only those characters that Kafka allows in group and topic names. */
  private static String id(String example, List<String> subject) {
    String whole =
        Stream.concat(Stream.of("defradb", example), subject.stream())
            .filter(word -> !word.isEmpty())
            .collect(Collectors.joining("-"));
    String id = whole.replaceAll("[^a-zA-Z0-9._-]", "_");
    return id.length() <= ID_LENGTH_MAX
        ? id
        : id.substring(0, ID_LENGTH_MAX) + "-" + Integer.toHexString(whole.hashCode());
  }
}
