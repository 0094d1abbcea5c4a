package io.defradb.streams.run;

import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.errors.TopologyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a Kafka Streams example application until the user presses Ctrl-C or the application fails.
 */
public final class RunningExample {
  private static final Logger LOG = LoggerFactory.getLogger(RunningExample.class);
  private static final Duration STOP_WAIT = Duration.ofSeconds(10);

  private RunningExample() {}

  /** Runs an application that has no further services. */
  public static int await(Topology topology, Properties settings) throws InterruptedException {
    return await(new KafkaStreams(topology, settings), () -> {});
  }

  /**
   * Starts the application and returns when it has ended.
   *
   * @param beside a service that runs with it and is closed first
   * @return the exit code: 1 after a failure
   */
  public static int await(KafkaStreams streams, AutoCloseable beside) throws InterruptedException {
    var ended = new CountDownLatch(1);
    var stopped = new CountDownLatch(1);
    streams.setUncaughtExceptionHandler(failure -> {
      LOG.error("It ends: {}", explain(failure), failure);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.setStateListener((state, before) -> {
      if (state == KafkaStreams.State.ERROR || state == KafkaStreams.State.NOT_RUNNING) {
        ended.countDown();
      }
    });
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  close(beside);
                  streams.close(STOP_WAIT);
                  stopped.countDown();
                },
                "example-end"));
    streams.start();
    LOG.info("Running. Press Ctrl-C to stop.");
    ended.await();
    if (streams.state() == KafkaStreams.State.ERROR) {
      return 1;
    }
    stopped.await();
    return 0;
  }

  /** Returns the reason and the remedy of a failure, which Kafka Streams has wrapped. */
  private static String explain(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof IllegalStateException) {
        return message;
      }
      if (cause instanceof IllegalArgumentException || cause instanceof SerializationException) {
        return message
            + ". To get past a wrong record, run with --dead-letters TOPIC until the program has"
            + " caught up. Then restart it without that option, and have the source send a new"
            + " snapshot";
      }
      if (cause instanceof TopologyException || message.contains("has invalid partitions")) {
        return "The state is for another number of partitions than the topic has. Give the source"
            + " another topic.prefix and delete its offsets, and run the example on the new topic."
            + " Kafka Streams says: "
            + message;
      }
    }
    return String.valueOf(failure.getMessage());
  }

  private static void close(AutoCloseable beside) {
    try {
      beside.close();
    } catch (Exception e) {
      LOG.warn("Closing the query server failed: {}", e.getMessage());
    }
  }
}
