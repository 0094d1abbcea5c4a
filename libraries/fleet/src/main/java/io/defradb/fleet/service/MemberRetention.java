package io.defradb.fleet.service;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.Retention;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.RetentionRule;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sets the retention policies that the description has for this member, and removes those of
 * earlier descriptions. The operator's policies for other collections stay.
 */
record MemberRetention(Retention retention, FleetStore store) {
  private static final String COLLECTIONS = "collections";

  /**
   * Makes the policies conform to a description whose types exist. If a rule does not fit, its
   * collection is left without a policy, the other rules are applied, and the error is thrown.
   */
  void apply(FleetState state, Member self, Description description) {
    Map<String, RetentionRule> rules = new TreeMap<>();
    description
        .retention(self.role(), self.labels())
        .forEach(rule -> rules.put(rule.collection(), rule));
    Set<String> managed = managed();
    if (managed.addAll(rules.keySet())) {
      setManaged(
          managed); // first, so that a crash leaves no policy that a later description misses
    }
    Map<String, RetentionPolicy> current = retention.policies();
    Map<String, Duration> expiries = new TreeMap<>();
    for (RetentionRule rule : description.retention(Hub.ROLE, Map.of())) {
      rule.expiry().ifPresent(age -> expiries.put(rule.collection(), age));
    }
    expiries.forEach(retention::setHubExpiry);
    for (String collection : description.collections()) {
      List<String> keepers = keepers(state, self, rules.get(collection));
      // Documents that an earlier rule has evicted stay with the hubs, too.
      if (rules.containsKey(collection)
          || (retention.hasKeepers(collection)
              && (managed.contains(collection) || !current.containsKey(collection)))) {
        retention.replaceKeepers(
            collection,
            keepers,
            state.charter().hubs().stream().map(hub -> hub.peer().toString()).toList(),
            description
                .access(self.role(), self.name(), self.labels(), collection)
                .readable()
                .orElse(""),
            awaited(rules.get(collection), keepers.size(), state, self, description));
      }
    }
    List<String> errors = new ArrayList<>();
    for (String collection : managed) {
      RetentionRule rule = rules.get(collection);
      List<String> keepers = keepers(state, self, rule);
      try {
        if (rule != null && keepers.isEmpty() && !state.isHub()) {
          throw new DefraException(
              ErrorCode.UNAVAILABLE, "no hub of this member's group has joined");
        }
        RetentionPolicy policy =
            rule == null ? null : rule.policy(self.name(), self.labels(), keepers);
        if (!Objects.equals(policy, current.get(collection))) {
          retention.set(collection, policy);
        }
      } catch (DefraException failure) {
        if (current.containsKey(collection)) {
          retention.set(collection, null);
        }
        errors.add("the retention of " + collection + " cannot be set: " + failure.getMessage());
      }
    }
    description.collections().stream()
        .filter(name -> !expiries.containsKey(name))
        .forEach(name -> retention.setHubExpiry(name, null));
    if (managed.retainAll(rules.keySet())) {
      setManaged(managed);
    }
    if (!errors.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, String.join("; ", errors));
    }
  }

  /**
   * Returns the collections whose policy is not that of their rule, which must have been applied.
   */
  List<String> deviating(FleetState state, Member self, Description description) {
    Map<String, RetentionPolicy> current = retention.policies();
    return description.retention(self.role(), self.labels()).stream()
        .filter(rule ->
            !rule.policy(self.name(), self.labels(), keepers(state, self, rule))
                .equals(current.get(rule.collection())))
        .map(RetentionRule::collection)
        .toList();
  }

  /** Documents that expire at every hub need no keeper. */
  private static List<String> keepers(FleetState state, Member self, @Nullable RetentionRule rule) {
    return rule != null && rule.expiry().isPresent()
        ? List.of()
        : FlowPlans.hubsOfGroup(state, self).stream().map(MemberRetention::keeper).toList();
  }

  /** Returns why a rule removes nothing yet; empty if enough hubs have joined. */
  private static String awaited(
      @Nullable RetentionRule rule,
      int joined,
      FleetState state,
      Member self,
      Description description) {
    List<String> listed =
        description.hubs().stream()
            .filter(hub -> state.group(self).equals(Optional.of(hub.group())))
            .map(Hub::name)
            .toList();
    if (rule == null || !rule.awaitsHub(joined, listed.size())) {
      return "";
    }
    List<String> absent = new ArrayList<>(listed);
    state.charter().hubs().forEach(hub -> absent.remove(hub.name()));
    return "nothing is evicted or cut until a second hub confirms it. Let "
        + String.join(" or ", absent)
        + " join, remove it from `hubs`, or set `confirmations: 1`";
  }

  private static String keeper(PeerAddresses hub) {
    return hub.addresses().isEmpty()
        ? hub.id().toString()
        : hub.id().in(hub.addresses().getFirst()).toString();
  }

  private Set<String> managed() {
    Set<String> names = new TreeSet<>();
    store
        .list(FleetStore.Table.RETENTION)
        .forEach(it -> names.addAll(it.list(COLLECTIONS, String.class)));
    return names;
  }

  private void setManaged(Set<String> names) {
    Fields value = new Fields().put(COLLECTIONS, List.copyOf(names));
    store.write(List.of(new FleetStore.Change(FleetStore.Table.RETENTION, Bytes.EMPTY, value)));
  }
}
