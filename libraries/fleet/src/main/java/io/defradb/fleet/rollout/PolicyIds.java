package io.defradb.fleet.rollout;

import io.defradb.acp.policy.Policy;
import io.defradb.acp.policy.PolicyDraft;
import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.fleet.yaml.FleetFile;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.v019.policy.PolicyText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the policies of a file IDs that all members can store. An ID is derived from a policy's
 * rules and its number, and a store accepts only rising numbers. So a fleet's numbers begin high
 * and leave gaps for the policies that members add themselves.
 */
final class PolicyIds {
  private static final PolicyText PARSER = new PolicyText();
  private static final int FIRST_NUMBER = 1000;
  private static final int NUMBER_GAP = 50;
  private static final int NUMBER_MAX = 10_000;
  private static final List<String> PERMISSIONS = List.of("read", "update", "delete");

  private PolicyIds() {}

  /**
   * Returns the file's policies with the IDs that they have or get, in the order of their numbers.
   *
   * @param founder the first hub's catalog, whose policies keep their IDs; null in an existing
   *     fleet
   */
  static List<NamedPolicy> assign(FleetFile file, Definitions current, @Nullable Catalog founder) {
    Map<PolicyDraft, NamedPolicy> known = new HashMap<>();
    current.policies().forEach(it -> known.put(PARSER.parse(it.text()), it));
    int last = Math.max(FIRST_NUMBER, current.lastPolicyNumber());
    List<NamedPolicy> policies = new ArrayList<>();
    for (Map.Entry<String, String> entry : file.policies().entrySet()) {
      String name = entry.getKey();
      String text = entry.getValue();
      PolicyDraft draft = validated(name, text);
      NamedPolicy same = known.get(draft);
      if (same == null) {
        String id = founder == null ? null : storedId(file, name, text, founder);
        if (id == null) {
          last += NUMBER_GAP;
          if (last > NUMBER_MAX) {
            throw new DefraException(
                ErrorCode.TOO_LARGE, "the fleet has had too many policies", "Policy", name);
          }
          long number = last;
          id = Policy.of(draft, () -> number).id();
        }
        same = new NamedPolicy(name, id, text);
        known.put(draft, same);
      }
      policies.add(new NamedPolicy(name, same.id(), same.text()));
    }
    Map<NamedPolicy, Integer> numbers =
        policies.stream().collect(Collectors.toMap(it -> it, PolicyIds::number));
    policies.sort(
        Comparator.comparing((NamedPolicy it) -> numbers.getOrDefault(it, 0))
            .thenComparing(NamedPolicy::name));
    return policies;
  }

  /** Returns the highest number used so far, so that a removed policy's number is not reused. */
  static int lastNumber(Definitions current, List<NamedPolicy> policies) {
    return policies.stream()
        .mapToInt(PolicyIds::number)
        .reduce(current.lastPolicyNumber(), Math::max);
  }

  /** Returns whether an ID is that of the policy, under any number. */
  static boolean isIdOf(String text, String id) {
    return Policy.number(text, id, PARSER).isPresent();
  }

  /** Throws unless a resource of a policy can protect documents. */
  static void requireResource(NamedPolicy policy, String resource) {
    try {
      Policy.read(policy.text(), PARSER, () -> 0).requireInterface(resource, PERMISSIONS);
    } catch (DefraException unfit) {
      throw new DefraException(
          unfit.code(),
          "the resource "
              + resource
              + " of the policy "
              + policy.name()
              + " cannot protect documents: "
              + unfit.text());
    }
  }

  private static PolicyDraft validated(String name, String text) {
    try {
      Policy.read(text, PARSER, () -> 0);
      return PARSER.parse(text);
    } catch (DefraException invalid) {
      throw new DefraException(invalid.code(), "the policy " + name + " is invalid", invalid);
    }
  }

  private static int number(NamedPolicy policy) {
    return Policy.number(policy.text(), policy.id(), PARSER).orElse(0);
  }

  private static @Nullable String storedId(
      FleetFile file, String name, String text, Catalog catalog) {
    for (CollectionDraft type : file.types()) {
      CollectionVersion.Policy wanted = type.policy();
      CollectionVersion.Policy stored =
          catalog.activeByName(type.name()).map(CollectionVersion::policy).orElse(null);
      if (wanted != null
          && wanted.id().equals(name)
          && stored != null
          && isIdOf(text, stored.id())) {
        return stored.id();
      }
    }
    return null;
  }
}
