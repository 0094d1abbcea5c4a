package io.defradb.fleet.rollout;

import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Group;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Layout;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.fleet.description.MqttRule;
import io.defradb.fleet.description.RetentionRule;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.text.Quotation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the changes of hubs, groups, roles, flows, retention and listed peers in sentences. */
final class LayoutSteps {
  private LayoutSteps() {}

  /** Returns the steps; {@code before} is null for a new fleet. */
  static List<String> between(@Nullable Layout before, Layout after) {
    Map<String, String> old = before == null ? Map.of() : parts(before);
    Map<String, String> now = parts(after);
    List<String> steps = new ArrayList<>();
    old.forEach((part, details) -> {
      if (!now.containsKey(part)) {
        steps.add("Remove the " + part + ".");
      }
    });
    now.forEach((part, details) -> {
      if (!details.equals(old.get(part))) {
        steps.add(
            (old.containsKey(part) ? "Change the " : "Add the ")
                + part
                + (details.isEmpty() ? "" : ": " + details)
                + ".");
      }
    });
    if (before != null) {
      List<String> order = selecting(after, before);
      if (!order.equals(selecting(before, after))) {
        steps.add(
            "Match the groups in the order " + String.join(", ", selecting(after, after)) + ".");
      }
      if (!commonRules(after, before).equals(commonRules(before, after))) {
        steps.add("Match the retention rules in their new order.");
      }
      if (!mqttOrder(now, old).equals(mqttOrder(old, now))) {
        steps.add("Match the MQTT rules in their new order.");
      }
    }
    if (after.signsWholeCommits() != (before == null || before.signsWholeCommits())) {
      steps.add(after.signsWholeCommits() ? "Sign each commit once." : "Sign each field.");
    }
    return steps;
  }

  /** Returns the groups with a selector that both layouts have, in the order of the first. */
  private static List<String> selecting(Layout layout, Layout other) {
    List<String> common =
        other.groups().stream().filter(it -> !it.selector().isEmpty()).map(Group::name).toList();
    return layout.groups().stream()
        .filter(it -> !it.selector().isEmpty())
        .map(Group::name)
        .filter(common::contains)
        .toList();
  }

  /** Returns the details of each part, by a phrase that identifies the part. */
  private static Map<String, String> parts(Layout layout) {
    Map<String, String> parts = new LinkedHashMap<>();
    for (String type : layout.movedTypes()) {
      parts.put(
          "permission to move documents of " + type,
          "where a member's type has another ID, they get new DocIDs and lose their history. "
              + Installation.MOVE_WARNING);
    }
    for (Hub hub : layout.hubs()) {
      parts.put(
          "hub " + hub.name(),
          "group "
              + hub.group()
              + hub.addresses().stream().map(it -> ", " + it).collect(Collectors.joining()));
    }
    for (Group group : layout.groups()) {
      parts.put(
          "group " + group.name(),
          group.selector().isEmpty()
              ? "devices that no other group takes"
              : "devices with " + labels(group.selector()));
    }
    layout
        .roles()
        .forEach((name, role) ->
            parts.put(
                "role " + name, "reads " + names(role.read()) + "; writes " + names(role.write())));
    layout.flows().forEach(flow -> parts.put(phrase(flow), pacing(flow.pacing())));
    layout.retention().forEach(rule -> parts.put(phrase(rule), settings(rule)));
    layout.mqtt().forEach(rule -> addParts(rule, parts));
    for (ListedPeer peer : layout.peers()) {
      parts.put(
          "peer " + peer.name(),
          peer.id()
              + (peer.role().isEmpty() ? ", no rights to data" : ", role " + peer.role())
              + peer.labels().entrySet().stream()
                  .map(it -> ", " + it.getKey() + " = " + Quotation.of(it.getValue()))
                  .collect(Collectors.joining()));
    }
    return parts;
  }

  private static void addParts(MqttRule rule, Map<String, String> parts) {
    MqttSource source = rule.source();
    String members =
        " for the role "
            + rule.role()
            + (rule.labels().isEmpty() ? "" : " with " + labels(rule.labels()));
    parts.put(
        "MQTT broker" + members,
        "%s, version %s, QoS %s".formatted(source.broker(), source.version(), source.qos())
            + (source.clientId().isEmpty() ? "" : ", client ID " + source.clientId()));
    source
        .topics()
        .forEach(topic ->
            parts.merge(
                "MQTT topic " + topic.topic() + members,
                mapping(topic),
                (first, next) -> first + "; " + next));
  }

  private static String mapping(TopicRule rule) {
    List<String> details = new ArrayList<>();
    details.add(
        rule.collection().isEmpty()
            ? "ignored"
            : (rule.isUpdating() ? "updates " : "adds to ") + rule.collection());
    rule.fields().forEach((field, path) -> details.add(field + " from " + path));
    rule.constants().forEach((field, value) -> details.add(field + " = " + Quotation.of(value)));
    Stream.of(
            Map.entry("a reading for each item of ", rule.each()),
            Map.entry("the payload in ", rule.value()),
            Map.entry("the time of receipt in ", rule.time()),
            Map.entry("local times of ", rule.timeZone()),
            Map.entry("times in ", rule.epoch()))
        .filter(option -> !option.getValue().isEmpty())
        .forEach(option -> details.add(option.getKey() + option.getValue()));
    return String.join(", ", details);
  }

  /** Returns the parts about MQTT that both maps have, in the order of the first. */
  private static List<String> mqttOrder(Map<String, String> parts, Map<String, String> other) {
    return parts.keySet().stream()
        .filter(it -> it.startsWith("MQTT ") && other.containsKey(it))
        .toList();
  }

  private static String phrase(Flow flow) {
    String source = flow.filter().source();
    return "flow of "
        + (flow.kind() == Flow.Kind.USED ? "used documents of " : "")
        + flow.collection()
        + (flow.kind() == Flow.Kind.UP ? " up from" : " down to")
        + " the role "
        + flow.role()
        + (source.isEmpty() ? "" : " where " + source);
  }

  private static String phrase(RetentionRule rule) {
    return "retention of "
        + rule.collection()
        + " for the role "
        + rule.role()
        + (rule.labels().isEmpty() ? "" : " with " + labels(rule.labels()));
  }

  private static String settings(RetentionRule rule) {
    return rule.statedSettings().entrySet().stream()
            .map(it -> it.getKey() + " " + it.getValue())
            .collect(Collectors.joining(", "))
        + (rule.filter() == null
            ? ""
            : (rule.statedSettings().isEmpty() ? "" : ", ") + "where " + rule.filter().source());
  }

  /** Returns the rules that both layouts have, in the order of the first. */
  private static List<String> commonRules(Layout layout, Layout other) {
    List<String> common = other.retention().stream().map(LayoutSteps::phrase).toList();
    return layout.retention().stream().map(LayoutSteps::phrase).filter(common::contains).toList();
  }

  private static String labels(Map<String, List<String>> selector) {
    return selector.entrySet().stream()
        .map(it ->
            it.getKey()
                + " = "
                + it.getValue().stream().map(Quotation::of).collect(Collectors.joining(" or ")))
        .collect(Collectors.joining(" and "));
  }

  private static String pacing(Pacing pacing) {
    List<String> details = new ArrayList<>();
    if (pacing.priority() != 0) {
      details.add("priority " + pacing.priority());
    }
    if (pacing.bytesPerSecond() != 0) {
      details.add("at most " + pacing.bytesPerSecond() + " bytes per second");
    }
    return String.join(", ", details);
  }

  private static String names(Set<String> names) {
    return names.isEmpty() ? "nothing" : String.join(", ", names);
  }
}
