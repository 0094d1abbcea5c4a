package io.defradb.connect.iceberg.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/**
 * Computes the name that the connector's {@code RegexRouter} transforms give a topic. A task needs
 * that name before the first record, because the topic's table has the offsets to begin at.
 */
final class TopicRouters {
  private static final String REGEX_ROUTER = "org.apache.kafka.connect.transforms.RegexRouter";

  private final List<Route> routes = new ArrayList<>();
  private final List<String> otherTransforms = new ArrayList<>();
  private final Map<String, String> settings;

  private record Route(Pattern regex, String replacement) {}

  TopicRouters(Map<String, String> settings) {
    this.settings = settings;
    for (String alias : setting("transforms").split(",", -1)) {
      String key = "transforms." + alias.strip();
      if (setting(key + ".type").equals(REGEX_ROUTER) && setting(key + ".predicate").isEmpty()) {
        try {
          routes.add(
              new Route(Pattern.compile(setting(key + ".regex")), setting(key + ".replacement")));
        } catch (IllegalArgumentException e) {
          throw new ConfigException(key + ".regex: " + e.getMessage());
        }
      } else if (!alias.isBlank()) {
        otherTransforms.add(key);
      }
    }
  }

  String route(String topic) {
    String routed = topic;
    for (Route route : routes) {
      Matcher matcher = route.regex.matcher(routed);
      try {
        routed = matcher.matches() ? matcher.replaceFirst(route.replacement) : routed;
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new ConfigException("transforms: a replacement is invalid: " + e.getMessage());
      }
    }
    return routed;
  }

  boolean hasOtherTransforms() {
    return !otherTransforms.isEmpty();
  }

  /** Rejects a router that can give the records of one topic different names. */
  void requireFixedNames() {
    for (String key : otherTransforms) {
      if (setting(key + ".type").endsWith("Router")) {
        throw new ConfigException(
            key
                + ": a topic has one table, so only a RegexRouter without a predicate can rename it");
      }
    }
  }

  private String setting(String key) {
    return settings.getOrDefault(key, "").strip();
  }
}
