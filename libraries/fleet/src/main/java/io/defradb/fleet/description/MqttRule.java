package io.defradb.fleet.description;

import io.defradb.document.FieldKind;
import io.defradb.fleet.mqtt.MqttSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The broker of the members of one role.
 *
 * @param labels the accepted values of each label; empty = all members of the role
 * @param source can have placeholders
 */
public record MqttRule(String role, Map<String, List<String>> labels, MqttSource source) {
  /** Copies the map. */
  public MqttRule {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
  }

  /** Returns whether this rule selects every member that another rule selects. */
  public boolean covers(MqttRule other) {
    return role.equals(other.role) && Group.covers(labels, other.labels);
  }

  /** Returns whether this rule selects a member. */
  public boolean selects(String memberRole, Map<String, String> memberLabels) {
    return role.equals(memberRole) && Group.matches(labels, memberLabels);
  }

  /** Returns the source of a member. Throws INVALID_ARGUMENT if a label is missing or unfit. */
  public MqttSource source(String memberName, Map<String, String> memberLabels) {
    MqttSource filled =
        source.filled(
            text -> new Operand(text, FieldKind.STRING, false).fill(memberName, memberLabels));
    MqttSource.address(filled.broker());
    filled.subscriptions();
    return filled;
  }
}
