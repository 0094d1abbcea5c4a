package io.defradb.fleet.description;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.policy.PolicyJson;
import io.defradb.db.policy.RetentionPolicy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The retention policy of one collection for the members of one role. Their keepers are the hubs of
 * their group.
 *
 * @param labels the accepted values of each label; empty = all members of the role
 * @param filter {@code null} = none
 * @param settings the other fields of {@link PolicyJson}
 */
public record RetentionRule(
    String role,
    Map<String, List<String>> labels,
    String collection,
    @Nullable FilterTemplate filter,
    Map<String, String> settings) {
  /** Copies the maps. */
  public RetentionRule {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  boolean selects(String memberRole, Map<String, String> memberLabels) {
    return role.equals(memberRole) && Group.matches(labels, memberLabels);
  }

  /**
   * Returns the policy of a member. Throws INVALID_ARGUMENT if the member lacks a label of the
   * filter, or has too few keepers.
   */
  public RetentionPolicy policy(
      String name, Map<String, String> memberLabels, List<String> keepers) {
    return policy(filter == null ? "" : filter.json(name, memberLabels), keepers);
  }

  /** Returns a policy with sample values, for validation. Throws INVALID_ARGUMENT. */
  public RetentionPolicy sample(int keepers) {
    return policy(filter == null ? "" : filter.sample(), Collections.nCopies(keepers, Hub.ROLE));
  }

  private RetentionPolicy policy(String conditions, List<String> keepers) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (!keepers.isEmpty()) {
      json.put("confirmations", 1); // a device is linked to one hub at a time
    }
    settings.forEach(json::put);
    return PolicyJson.read(json, conditions, keepers);
  }
}
