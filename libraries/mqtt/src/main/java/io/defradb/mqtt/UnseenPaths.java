package io.defradb.mqtt;

import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.logging.Loggers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Finds the paths of a rule that none of its messages has had since the node's start. Such a path
 * is usually misspelled, and its field would stay null. Thread-safe.
 */
final class UnseenPaths {

  private static final Logger LOG = Loggers.get("mqtt");
  private static final int MESSAGES_MIN = 10;

  private final Map<TopicRule, Tally> tallies = new LinkedHashMap<>();

  private static final class Tally {
    final Set<String> unseen;
    long messages;

    Tally(TopicRule rule) {
      unseen = new TreeSet<>(rule.fields().values());
    }
  }

  /** Notes the paths that a message lacks. */
  synchronized void note(TopicRule rule, Set<String> missing) {
    Tally tally = tallies.computeIfAbsent(rule, Tally::new);
    tally.unseen.retainAll(missing);
    if (++tally.messages == MESSAGES_MIN && !tally.unseen.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("Topic", rule.topic())
          .addKeyValue("Paths", tally.unseen)
          .log("No MQTT message has had some paths of its rule, so their fields are null");
    }
  }

  /** Forgets the rules that were changed or removed. */
  synchronized void retain(List<TopicRule> rules) {
    tallies.keySet().retainAll(rules);
  }

  synchronized List<String> warnings() {
    return tallies.entrySet().stream()
        .filter(it -> it.getValue().messages >= MESSAGES_MIN && !it.getValue().unseen.isEmpty())
        .map(
            it ->
                "no message of "
                    + it.getKey().topic()
                    + " has had "
                    + String.join(" or ", it.getValue().unseen)
                    + ": check the paths in the rule")
        .toList();
  }
}
