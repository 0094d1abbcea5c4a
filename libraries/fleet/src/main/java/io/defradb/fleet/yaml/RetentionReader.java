package io.defradb.fleet.yaml;

import io.defradb.db.retention.policy.PolicyJson;
import io.defradb.fleet.description.FilterTemplate;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Group;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.RetentionRule;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@code retention}. Use an instance once. */
final class RetentionReader {
  private static final List<String> SETTINGS =
      PolicyJson.FIELDS.stream()
          .filter(name -> !Set.of("filter", "keepers").contains(name))
          .toList();
  private static final List<String> SELECTORS =
      List.of("collection", "collections", "role", "roles", "labels", "filter");

  private final Map<String, CollectionDraft> types = new TreeMap<>();
  private final Set<String> roles = new TreeSet<>(Set.of(Hub.ROLE));
  private final List<Flow> flows;

  /** The number of hubs in the largest group. */
  private final int hubsMax;

  private final List<RetentionRule> rules = new ArrayList<>();

  RetentionReader(
      List<CollectionDraft> drafts, List<Hub> hubs, Set<String> roles, List<Flow> flows) {
    drafts.forEach(it -> types.put(it.name(), it));
    this.roles.addAll(roles);
    this.flows = flows;
    this.hubsMax =
        Collections.max(
                hubs.stream()
                    .collect(Collectors.groupingBy(Hub::group, Collectors.counting()))
                    .values())
            .intValue();
  }

  List<RetentionRule> read(YamlValue entries) {
    for (YamlValue entry : entries.list()) {
      entry.allowKeys(Stream.concat(SELECTORS.stream(), SETTINGS.stream()).toArray(String[]::new));
      List<YamlValue> collections = entry.either("collection", "collections").list();
      if (collections.isEmpty()) {
        throw entry.error("a retention rule needs a collection");
      }
      collections.forEach(name -> read(entry, name.oneOf("collection", types.keySet())));
    }
    return rules;
  }

  private void read(YamlValue entry, String collection) {
    FilterTemplate filter =
        entry.has("filter")
            ? FilterReader.read(entry.get("filter"), Objects.requireNonNull(types.get(collection)))
            : null;
    Map<String, List<String>> labels = MemberReader.selector(entry.get("labels"));
    for (String role : roles(entry, collection)) {
      var rule = new RetentionRule(role, labels, collection, filter, settings(entry));
      if (role.equals(Hub.ROLE)) {
        checkForHubs(entry, rule);
      }
      entry.check(() -> rule.sample(role.equals(Hub.ROLE) ? 0 : hubsMax));
      if (rules.stream().anyMatch(earlier -> hides(earlier, rule))) {
        throw entry.error(
            "an earlier rule already sets the retention of "
                + collection
                + " for these members of the role "
                + role
                + ": put rules with labels first");
      }
      rules.add(rule);
    }
  }

  private static void checkForHubs(YamlValue entry, RetentionRule rule) {
    if (!rule.labels().isEmpty()
        || (rule.filter() != null && !rule.filter().operands().isEmpty())) {
      throw entry.error("a rule for hubs cannot use labels or placeholders");
    }
    boolean isForKafka =
        entry.has("connector") && !entry.has("dropUnconfirmed") && !entry.has("confirmations");
    if (!isForKafka && entry.check(rule::expiry).isEmpty()) {
      throw entry.error(
          "hubs are the keepers of the fleet, so they remove only what Kafka has: name a connector, and neither dropUnconfirmed nor confirmations. To remove old documents for good, set only evictAfter, with dropUnconfirmed: true and acceptLimits: true");
    }
  }

  private static boolean hides(RetentionRule earlier, RetentionRule rule) {
    return earlier.role().equals(rule.role())
        && earlier.collection().equals(rule.collection())
        && Group.covers(earlier.labels(), rule.labels());
  }

  /** Returns the named roles, or else all roles that exchange the collection with their hubs. */
  private List<String> roles(YamlValue entry, String collection) {
    List<String> flowing =
        flows.stream()
            .filter(it -> it.collection().equals(collection))
            .map(Flow::role)
            .distinct()
            .toList();
    List<String> named =
        entry.either("role", "roles").list().stream().map(it -> it.oneOf("role", roles)).toList();
    if (named.isEmpty() && (entry.has("role") || entry.has("roles"))) {
      throw entry.error("role needs a value");
    }
    if (named.isEmpty() && flowing.isEmpty()) {
      throw entry.error(collection + " has no flow, so no hub can confirm its documents");
    }
    for (String role : named) {
      if (!role.equals(Hub.ROLE) && !flowing.contains(role)) {
        throw entry.error(
            "the role "
                + role
                + " has no flow of "
                + collection
                + ", so no hub can confirm its documents");
      }
    }
    return named.isEmpty() ? flowing : named;
  }

  private static Map<String, String> settings(YamlValue entry) {
    Map<String, String> settings = new TreeMap<>();
    for (String name : SETTINGS) {
      if (entry.has(name)) {
        YamlValue value = entry.get(name);
        settings.put(
            name,
            name.equals("keepHistory")
                ? value.list().stream().map(YamlValue::text).collect(Collectors.joining(","))
                : value.text());
      }
    }
    return settings;
  }
}
