package io.defradb.mqtt;

import io.defradb.cache.LruMap;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Notices the signs of a wrong rule that rejects nothing: a path that is never present or has
 * ceased, and times that cannot be right. Each notice ends with its cause. Thread-safe.
 */
final class RuleWatch {
  private static final int MESSAGES_MIN = 10;
  private static final int TOPICS_MAX = 20_000;
  private static final int WRONG_TIMES_MIN = 3;
  private static final Duration TOLERANCE = Duration.ofMinutes(2);
  private static final Duration NOTICE_AGE_MAX = Duration.ofDays(1);

  /** A device without a clock begins to count in 1970 or in 2000. */
  private static final Instant EARLIEST = Instant.parse("2001-01-01T00:00:00Z");

  private final Map<TopicRule, Tally> rules = new LinkedHashMap<>();
  private final Map<Source, Topic> streams = new LruMap<>(TOPICS_MAX);

  private record Source(TopicRule rule, String topic) {}

  /** The fields that no message of a rule has had. */
  private static final class Tally {
    final Set<String> unseen;
    long messages;

    Tally(TopicRule rule) {
      unseen = new TreeSet<>(rule.fields().keySet());
    }
  }

  /** How regularly a topic has had a field, in messages. */
  private static final class Presence {
    long seen;
    long absent;
    long longestGap;

    boolean hasCeased() {
      return seen >= MESSAGES_MIN && absent >= MESSAGES_MIN * (1 + longestGap);
    }
  }

  /** The messages of one topic. */
  private static final class Topic {
    final Map<String, Presence> fields = new TreeMap<>();
    Instant last = Instant.EPOCH;
    String timeFault = "";
    long timeFaults;
  }

  /** Notes the readings of a new message, unless an earlier attempt has noted them. */
  synchronized void note(Message message, List<Reading> readings) {
    Map<TopicRule, Set<String>> missing = new LinkedHashMap<>();
    Map<TopicRule, List<Instant>> times = new HashMap<>();
    for (Reading reading : readings) {
      if (reading instanceof Reading.Values found) {
        times.computeIfAbsent(found.rule(), _ -> new ArrayList<>()).addAll(found.times());
      }
      // A payload such as "unavailable" says nothing about the paths.
      if (reading instanceof Reading.Values || !reading.missing().isEmpty()) {
        missing
            .computeIfAbsent(reading.rule(), _ -> new HashSet<>(reading.missing()))
            .retainAll(reading.missing());
      }
    }
    missing.forEach(
        (rule, fields) -> note(message, rule, fields, times.getOrDefault(rule, List.of())));
  }

  private void note(Message message, TopicRule rule, Set<String> missing, List<Instant> times) {
    Topic stream = streams.computeIfAbsent(new Source(rule, message.topic()), _ -> new Topic());
    if (!message.time().isAfter(stream.last)
        && message.time().isAfter(stream.last.minusSeconds(1))) {
      return;
    }
    Tally tally = rules.computeIfAbsent(rule, Tally::new);
    tally.messages++;
    tally.unseen.retainAll(missing);
    stream.last = message.time();
    for (String field : rule.fields().keySet()) {
      if (!missing.contains(field)) {
        Presence presence = stream.fields.computeIfAbsent(field, _ -> new Presence());
        presence.longestGap = Math.max(presence.longestGap, presence.absent);
        presence.absent = 0;
        presence.seen++;
      } else if (stream.fields.containsKey(field)) {
        Objects.requireNonNull(stream.fields.get(field)).absent++;
      }
    }
    if (!times.isEmpty()) {
      String fault = timeFault(Collections.max(times), message.time());
      stream.timeFaults = fault.equals(stream.timeFault) ? stream.timeFaults + 1 : 1;
      stream.timeFault = fault;
    }
  }

  private static String timeFault(Instant stated, Instant received) {
    Duration ahead = Duration.between(received, stated);
    long hours = Math.round(ahead.toSeconds() / 3600.0);
    if (hours != 0
        && Math.abs(hours) <= 14
        && ahead.minusHours(hours).abs().compareTo(TOLERANCE) <= 0) {
      return "times that are %s h %s their receipt: check timeZone, and the time zone of the devices"
          .formatted(Math.abs(hours), hours > 0 ? "after" : "before");
    }
    if (stated.isBefore(EARLIEST)) {
      return "times before 2001: check epoch, and the clocks of the devices";
    }
    return ahead.toHours() >= 1
        ? "times in the future: check epoch, timeZone, and the clocks of the devices"
        : "";
  }

  /** Forgets the rules that were changed or removed. */
  synchronized void retain(List<TopicRule> current) {
    rules.keySet().retainAll(current);
    streams.keySet().removeIf(source -> !current.contains(source.rule()));
  }

  /**
   * Returns one sentence for each cause in a rule. It names no topic, because a topic has values.
   */
  synchronized List<String> warnings(Instant now) {
    Set<String> warnings = new LinkedHashSet<>();
    rules.forEach((rule, tally) -> {
      if (!rule.isOptional() && tally.messages >= MESSAGES_MIN && !tally.unseen.isEmpty()) {
        warnings.add(
            "no message of "
                + rule.topic()
                + " has had "
                + tally.unseen.stream().map(rule.fields()::get).collect(Collectors.joining(" or "))
                + ": check the paths in the rule, or add `optional: true` if your devices lack them");
      }
    });
    Set<String> ofTopics = new TreeSet<>();
    streams.forEach((source, stream) -> {
      if (stream.last.plus(NOTICE_AGE_MAX).isBefore(now)) {
        return;
      }
      stream.fields.forEach((field, presence) -> {
        if (presence.hasCeased()) {
          ofTopics.add(
              "messages of "
                  + source.rule().topic()
                  + " no longer have "
                  + source.rule().fields().get(field)
                  + ": if the firmware has renamed it, correct the rule");
        }
      });
      if (!stream.timeFault.isEmpty()
          && stream.timeFaults >= (stream.timeFault.contains(" h ") ? WRONG_TIMES_MIN : 1)) {
        ofTopics.add("messages of " + source.rule().topic() + " have " + stream.timeFault);
      }
    });
    warnings.addAll(ofTopics);
    return List.copyOf(warnings);
  }
}
