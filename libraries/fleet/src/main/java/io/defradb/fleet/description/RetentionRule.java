package io.defradb.fleet.description;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.PolicyJson;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The retention policy of one collection for the members of one role. Their keepers are the hubs of
 * their group.
 *
 * @param labels the accepted values of each label; empty = all members of the role
 * @param filter {@code null} = none
 * @param settings the other fields of {@link PolicyJson}, and the mark of {@link #needsTwoHubs}
 */
public record RetentionRule(
    String role,
    Map<String, List<String>> labels,
    String collection,
    @Nullable FilterTemplate filter,
    Map<String, String> settings) {
  private static final String CONFIRMATIONS = "confirmations";

  /** Marks a number of confirmations that the file does not state. */
  private static final String TWO_HUBS = "twoHubs";

  private static final int HUBS_NEEDED = 2;

  /** Copies the maps. */
  public RetentionRule {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /**
   * Returns the rule with the default of new descriptions, unless it has a number of confirmations.
   *
   * @param hubsMin the number of hubs in the smallest group
   */
  public RetentionRule withTwoHubs(int hubsMin) {
    if (!needsOneHubByDefault()) {
      return this;
    }
    Map<String, String> more = new TreeMap<>(settings);
    more.put(CONFIRMATIONS, Integer.toString(Math.min(HUBS_NEEDED, hubsMin)));
    more.put(TWO_HUBS, "true");
    return new RetentionRule(role, labels, collection, filter, more);
  }

  /** Returns whether two hubs must confirm, unless a member's group lists only one. */
  public boolean needsTwoHubs() {
    return settings.containsKey(TWO_HUBS);
  }

  /** Returns whether the rule has no number of confirmations, as in older descriptions. */
  public boolean needsOneHubByDefault() {
    return !role.equals(Hub.ROLE) && !settings.containsKey(CONFIRMATIONS);
  }

  /** Returns whether a member must wait for a further hub of its group. */
  public boolean awaitsHub(int joined, int listed) {
    return needsTwoHubs() && joined < Math.min(HUBS_NEEDED, listed);
  }

  /** Returns the number of keepers that the rule needs at least. */
  public int keepersMin() {
    return Integer.parseInt(statedSettings().getOrDefault(CONFIRMATIONS, "1").strip());
  }

  /** Returns the age at which hubs remove the last copy of a document, if this rule consents. */
  public Optional<Duration> expiry() {
    Set<String> keys = new TreeSet<>(settings.keySet());
    keys.remove("writeOnce");
    return role.equals(Hub.ROLE)
            && filter == null
            && keys.equals(Set.of("evictAfter", "dropUnconfirmed", "acceptLimits"))
        ? Optional.of(sample(0))
            .filter(it -> it.options().contains(RetentionPolicy.Option.ACCEPT_LIMITS))
            .map(RetentionPolicy::evictAfter)
        : Optional.empty();
  }

  /** Returns the settings that the file has. */
  public Map<String, String> statedSettings() {
    Map<String, String> stated = new TreeMap<>(settings);
    if (stated.remove(TWO_HUBS) != null) {
      stated.remove(CONFIRMATIONS);
    }
    return stated;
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
      json.put(CONFIRMATIONS, needsTwoHubs() ? Math.min(HUBS_NEEDED, keepers.size()) : 1);
    }
    statedSettings().forEach(json::put);
    return PolicyJson.read(json, conditions, keepers);
  }
}
