package io.defradb.fleet.mqtt;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A broker, and the topics that a node stores from it. It has no secrets.
 *
 * @param broker a URL with the scheme {@code mqtt} or {@code mqtts}
 * @param version one of {@link #VERSIONS}
 * @param qos the highest quality of service, 1 or 2
 * @param clientId empty = a random ID that the node stores
 * @param topics the first rule that matches a message applies
 */
public record MqttSource(
    String broker, String version, int qos, String clientId, List<TopicRule> topics) {
  /** The versions of the protocol. The first is the default. */
  public static final List<String> VERSIONS = List.of("5", "3.1.1");

  private static final Pattern URL =
      Pattern.compile("(mqtts?)://([\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?/?");
  private static final int PORT = 1883;
  private static final int SECURE_PORT = 8883;
  private static final int PORT_MAX = 65_535;

  /** Copies the list. */
  public MqttSource {
    topics = List.copyOf(topics);
  }

  /** The place where a broker listens. */
  public record Address(String host, int port, boolean isSecure) {}

  /**
   * Parses the URL of a broker. Throws INVALID_ARGUMENT without the URL, which may have a secret.
   */
  public static Address address(String broker) {
    Matcher url = URL.matcher(broker);
    if (!url.matches() || (url.group(3) != null && Integer.parseInt(url.group(3)) > PORT_MAX)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          broker.contains("@")
              ? "the user and the password are settings of the node: use --mqtt-username and DEFRA_MQTT_PASSWORD"
              : "use mqtt://HOST:PORT, or mqtts://HOST:PORT for TLS");
    }
    boolean isSecure = url.group(1).equals("mqtts");
    int port =
        url.group(3) != null ? Integer.parseInt(url.group(3)) : isSecure ? SECURE_PORT : PORT;
    return new Address(url.group(2).replaceAll("[\\[\\]]", ""), port, isSecure);
  }

  /** Returns the source with a client ID, unless it has one. */
  public MqttSource orClientId(String fallback) {
    return clientId.isEmpty() ? new MqttSource(broker, version, qos, fallback, topics) : this;
  }

  /** Returns the source with the values of its placeholders. Throws INVALID_ARGUMENT. */
  public MqttSource filled(UnaryOperator<String> placeholders) {
    return new MqttSource(
        placeholders.apply(broker),
        version,
        qos,
        placeholders.apply(clientId),
        topics.stream().map(rule -> rule.filled(placeholders)).toList());
  }

  /**
   * Returns the filters to subscribe to. No topic matches two of them, because a broker may then
   * send a message twice. Throws INVALID_ARGUMENT if that is impossible, or a rule has no effect.
   */
  public SortedSet<String> subscriptions() {
    List<TopicFilter> earlier = new ArrayList<>();
    List<TopicFilter> wanted = new ArrayList<>();
    for (TopicRule rule : topics) {
      TopicFilter filter = TopicFilter.parse(rule.topic());
      for (TopicFilter first : earlier) {
        if (first.covers(filter)) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "the rule for "
                  + first
                  + " takes all messages of "
                  + filter
                  + ": put the narrower rule first");
        }
      }
      earlier.add(filter);
      if (!rule.collection().isEmpty()) {
        wanted.removeIf(filter::covers);
        wanted.add(filter);
      }
    }
    for (int i = 0; i < wanted.size(); i++) {
      for (TopicFilter other : wanted.subList(0, i)) {
        if (other.overlaps(wanted.get(i))) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "some topics match both "
                  + other
                  + " and "
                  + wanted.get(i)
                  + ", so their messages could arrive twice: narrow a filter, or let the later filter include the earlier filter");
        }
      }
    }
    return wanted.stream()
        .map(TopicFilter::subscription)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
