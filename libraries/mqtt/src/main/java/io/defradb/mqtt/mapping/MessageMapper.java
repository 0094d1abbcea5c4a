package io.defradb.mqtt.mapping;

import io.defradb.acp.Principal;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.mqtt.RuleOrder;
import io.defradb.fleet.mqtt.TopicFilter;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The rules of a source, checked against types. A rule that does not fit stops no other. Immutable.
 */
public final class MessageMapper {
  private final List<TopicRule> rules;
  private final RuleOrder order;
  private final List<TopicFilter> subscriptions;
  private final Map<TopicRule, TopicMapping> mappings = new HashMap<>();
  private final Map<TopicRule, String> problems = new LinkedHashMap<>();

  /**
   * Checks the rules.
   *
   * @param types finds a type by its name
   * @param owner owns the protected documents
   */
  public MessageMapper(
      MqttSource source, Function<String, Optional<CollectionVersion>> types, Principal owner) {
    rules = source.topics();
    order = new RuleOrder(rules);
    subscriptions = source.subscriptions().stream().map(TopicFilter::parse).toList();
    for (TopicRule rule : rules) {
      try {
        if (!rule.collection().isEmpty()) {
          mappings.put(rule, new TopicMapping(rule, type(rule.collection(), types, owner)));
        }
      } catch (DefraException unfit) {
        problems.put(rule, "the rule for " + rule.topic() + " does not fit: " + unfit.getMessage());
      }
    }
  }

  private static CollectionVersion type(
      String name, Function<String, Optional<CollectionVersion>> types, Principal owner) {
    CollectionVersion type =
        types
            .apply(name)
            .orElseThrow(() ->
                new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "the node has no type " + name));
    type.requireNoView();
    if (type.policy() != null && owner.isAnonymous()) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the documents of " + name + " would be public, because the node has no identity");
    }
    return type;
  }

  /**
   * Returns why the first rule that does not fit its type rejects all its messages; empty = none.
   */
  public String problem() {
    return problems.values().stream().findFirst().orElse("");
  }

  /** Throws INVALID_CONFIG if no rule fits its type. No message should then be acknowledged. */
  public void requireAnyFit() {
    if (mappings.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, problem());
    }
  }

  /** Returns the rules that apply to a topic. */
  public List<TopicRule> rules(String topic) {
    return order.find(topic).stream().map(rules::get).toList();
  }

  /**
   * Returns whether the node asks for a topic. Filters that overlap make it ask for more than its
   * rules match.
   */
  public boolean isSubscribed(String topic) {
    return subscriptions.stream().anyMatch(filter -> filter.match(topic) != null);
  }

  /** Converts a message by all its rules; none if no rule matches its topic. */
  public List<Reading> read(Message message) {
    List<Reading> readings = new ArrayList<>();
    Map<String, Integer> earlier = new HashMap<>();
    for (TopicRule rule : rules(message.topic())) {
      TopicMapping mapping = mappings.get(rule);
      String problem = problems.get(rule);
      int number = earlier.merge(rule.collection(), 1, Integer::sum) - 1;
      if (mapping != null) {
        readings.addAll(mapping.read(message, number));
      } else {
        readings.add(
            problem == null ? new Reading.Empty(rule, Set.of()) : new Reading.Unfit(rule, problem));
      }
    }
    return readings;
  }

  /** Returns what the rules would make of a message, whatever is stored. */
  public List<MqttIntake.Preview> preview(Message message) {
    return read(message).stream().map(MessageMapper::preview).toList();
  }

  private static MqttIntake.Preview preview(Reading reading) {
    TopicRule rule = reading.rule();
    return switch (reading) {
      case Reading.Values found -> {
        Map<String, Value> all = new TreeMap<>(found.values());
        all.putAll(found.key());
        yield new MqttIntake.Preview(
            rule.topic(),
            rule.collection(),
            MqttIntake.Count.STORED,
            Reading.json(all).toUtf8(),
            lacking(rule, found.missing()));
      }
      case Reading.Unfit(_, String reason) ->
          new MqttIntake.Preview(
              rule.topic(), rule.collection(), MqttIntake.Count.REJECTED, "", reason);
      case Reading.Empty(_, var missing) -> {
        String lacking = lacking(rule, missing);
        yield new MqttIntake.Preview(
            rule.topic(),
            rule.collection(),
            MqttIntake.Count.IGNORED,
            "",
            rule.collection().isEmpty()
                ? "the rule ignores the topic"
                : lacking.isEmpty() ? "the payload has no value" : lacking);
      }
    };
  }

  private static String lacking(TopicRule rule, Set<String> fields) {
    return fields.isEmpty()
        ? ""
        : fields.stream()
            .map(rule.fields()::get)
            .sorted()
            .collect(Collectors.joining(", ", "the payload lacks ", ""));
  }
}
