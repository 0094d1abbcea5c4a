package io.defradb.fleet.rollout;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Layout;
import io.defradb.fleet.description.RetentionRule;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fits the retention rules of a file to those that the members already follow.
 *
 * @param before the rules of the current description
 */
record RetentionChanges(List<RetentionRule> before) {
  /** Gives new rules the default of two confirmations. An existing rule keeps its behaviour. */
  Layout withDefaults(Layout file) {
    int hubsMin = Collections.min(groupSizes(file)).intValue();
    return file.withRetention(
        file.retention().stream()
            .map(rule -> hadOneHub(rule) ? rule : rule.withTwoHubs(hubsMin))
            .toList());
  }

  private boolean hadOneHub(RetentionRule rule) {
    return before.stream()
        .anyMatch(old ->
            old.needsOneHubByDefault()
                && old.role().equals(rule.role())
                && old.collection().equals(rule.collection()));
  }

  private static Collection<Long> groupSizes(Layout layout) {
    return layout.hubs().stream()
        .collect(Collectors.groupingBy(Hub::group, Collectors.counting()))
        .values();
  }

  /** Names the collections whose rules can lose data. */
  List<String> warnings(Layout layout) {
    return Stream.of(
            confirmedByOneHub(layout), evictedByHubsAndSentDown(layout), expiringEarlier(layout))
        .flatMap(Function.identity())
        .toList();
  }

  private Stream<String> expiringEarlier(Layout layout) {
    return layout.retention().stream()
        .flatMap(rule ->
            rule.expiry().filter(age -> !hasExpired(rule, age)).stream()
                .map(age ->
                    "As soon as you apply this file, the hubs remove all documents of "
                        + rule.collection()
                        + " that are older than "
                        + inWords(age)
                        + ". Only a backup can bring them back."));
  }

  /** Returns whether the hubs of a rule already remove the documents of an age. */
  private boolean hasExpired(RetentionRule rule, Duration age) {
    return before.stream()
        .filter(old -> old.collection().equals(rule.collection()))
        .filter(old -> old.labels().equals(rule.labels()))
        .flatMap(old -> old.expiry().stream())
        .anyMatch(old -> old.compareTo(age) <= 0);
  }

  /** Spells out the unit, because {@code 6m} is easily meant as months. */
  private static String inWords(Duration age) {
    ChronoUnit unit =
        Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES)
            .filter(it -> age.toSeconds() % it.getDuration().toSeconds() == 0)
            .findFirst()
            .orElse(ChronoUnit.SECONDS);
    long count = age.dividedBy(unit.getDuration());
    String plural = unit.name().toLowerCase(Locale.ROOT);
    return count + " " + (count == 1 ? plural.substring(0, plural.length() - 1) : plural);
  }

  private static Stream<String> evictedByHubsAndSentDown(Layout layout) {
    return layout.retention().stream()
        .filter(rule -> rule.role().equals(Hub.ROLE) && rule.sample(0).evicts())
        .map(RetentionRule::collection)
        .distinct()
        .filter(collection ->
            layout.flows().stream()
                .anyMatch(it -> it.collection().equals(collection) && it.kind() != Flow.Kind.UP))
        .map(collection ->
            "Hubs evict "
                + collection
                + ", which flows down. A device that is offline until the eviction misses the changes of a document. Its status names its outdated copies, but not the new documents that it has missed. Keep the documents for longer than any outage.");
  }

  private static Stream<String> confirmedByOneHub(Layout layout) {
    return layout.retention().stream()
        .filter(rule -> rule.needsOneHubByDefault() && Collections.max(groupSizes(layout)) > 1)
        .map(RetentionRule::collection)
        .distinct()
        .map(collection ->
            "Devices evict or cut "
                + collection
                + " as soon as one hub has confirmed it, so the death of that hub can lose data. Add `confirmations: 2` to its retention rules, or `confirmations: 1` to accept this.");
  }

  /**
   * Throws INVALID_ARGUMENT if a type gets a key that members cannot apply to evicted documents.
   */
  void requireNoNewKey(Definitions old, Definitions next) {
    for (RetentionRule rule : before) {
      RetentionPolicy policy = rule.sample(rule.role().equals(Hub.ROLE) ? 0 : rule.keepersMin());
      if (policy.evicts()
          && !policy.options().contains(RetentionPolicy.Option.WRITE_ONCE)
          && !hasKey(old, rule.collection())
          && hasKey(next, rule.collection())) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            rule.collection()
                + " cannot get a @key while members evict it, because a write of an evicted document's key would create it again. First apply the file without its retention rules, and bring the documents back with `p2p document sync --filter`. Or first add `writeOnce: true` if none is written again");
      }
    }
  }

  private static boolean hasKey(Definitions definitions, String collection) {
    return definitions.active().stream()
        .anyMatch(it -> it.name().equals(collection) && it.identity().hasKey());
  }
}
