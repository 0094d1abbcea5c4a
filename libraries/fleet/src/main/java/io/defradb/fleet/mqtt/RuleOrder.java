package io.defradb.fleet.mqtt;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses the rules of a message. Of the filters that match its topic, a narrower filter wins over
 * a filter that includes it, and otherwise the first wins. All rules with that filter apply.
 * Immutable.
 */
public final class RuleOrder {
  private final List<TopicFilter> filters;

  /** Parses the filters of the rules. */
  public RuleOrder(List<TopicRule> rules) {
    filters = rules.stream().map(rule -> TopicFilter.parse(rule.topic())).toList();
  }

  /** Returns the positions of the rules that apply to a topic. */
  public List<Integer> find(String topic) {
    var given = new TopicFilter(List.of(topic.split("/", -1)));
    List<Integer> matching =
        IntStream.range(0, filters.size())
            .filter(i -> filters.get(i).covers(given))
            .boxed()
            .toList();
    for (int first : matching) {
      List<Integer> covered =
          matching.stream().filter(i -> filters.get(first).covers(filters.get(i))).toList();
      if (covered.stream().allMatch(i -> filters.get(i).covers(filters.get(first)))) {
        return covered;
      }
    }
    return List.of();
  }
}
