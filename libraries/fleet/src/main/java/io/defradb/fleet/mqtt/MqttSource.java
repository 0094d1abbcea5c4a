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
 * @param topics the rules, of which {@link RuleOrder} chooses those of a message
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
   * send a message twice, so filters that overlap become one wider filter. Throws INVALID_ARGUMENT
   * if a rule would double the documents of another rule, or contradicts it.
   */
  public SortedSet<String> subscriptions() {
    List<TopicFilter> wanted = new ArrayList<>();
    for (int i = 0; i < topics.size(); i++) {
      TopicRule rule = topics.get(i);
      TopicFilter filter = TopicFilter.parse(rule.topic());
      for (TopicRule earlier : topics.subList(0, i)) {
        if (earlier.equals(rule)
            || (earlier.collection().isEmpty() != rule.collection().isEmpty()
                && TopicFilter.parse(earlier.topic())
                    .subscription()
                    .equals(filter.subscription()))) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "two rules for "
                  + filter
                  + (earlier.equals(rule) ? " are equal" : " both store and ignore its messages")
                  + ": remove one of them");
        }
      }
      if (!rule.collection().isEmpty()) {
        addDisjoint(wanted, filter);
      }
    }
    return wanted.stream()
        .map(TopicFilter::subscription)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void addDisjoint(List<TopicFilter> filters, TopicFilter added) {
    TopicFilter other = filters.stream().filter(added::overlaps).findFirst().orElse(null);
    if (other == null) {
      filters.add(added);
    } else {
      filters.remove(other);
      addDisjoint(filters, added.union(other));
    }
  }
}
