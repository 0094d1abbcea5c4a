package io.defradb.streams.guard;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.TopicLog;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives the processors of an example access to the broker, and the operator's decisions. The
 * command line passes it as a setting of Kafka Streams. A processor that needs a decision throws an
 * {@link IllegalStateException}, which never becomes a dead letter.
 *
 * @param topics describes the topic of a name
 * @param committed returns the offsets that the application has committed for a topic
 * @param acceptsLoss whether the example continues past records that its topic has lost
 * @param hasDeadLetters whether the example skips the records that it cannot process
 */
public record Safeguards(
    Function<String, TopicLog> topics,
    Function<String, Map<Integer, Long>> committed,
    boolean acceptsLoss,
    boolean hasDeadLetters,
    Rows rows) {
  public static final String SETTING = "defradb.safeguards";

  /**
   * The decisions about the rows of a table of documents.
   *
   * @param keepsFormerFeeds whether the rows of other feeds stay when a new feed begins
   * @param replacingFeeds the feeds that remove the rows of the feeds before them
   * @param changedFields the fields that may arrive in another encoding
   */
  public record Rows(
      SweepRule sweeps,
      boolean keepsFormerFeeds,
      Set<String> replacingFeeds,
      Set<String> changedFields) {
    public static final Rows DEFAULT =
        new Rows(new SweepRule(SweepRule.DEFAULT_PERCENT, Set.of(), ""), false, Set.of(), Set.of());
  }

  /**
   * Returns the safeguards of an application; null if it runs without them, as in a test driver.
   */
  public static @Nullable Safeguards of(ProcessingContext context) {
    return (Safeguards) context.appConfigs().get(SETTING);
  }
}
