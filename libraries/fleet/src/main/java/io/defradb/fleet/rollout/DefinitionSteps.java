package io.defradb.fleet.rollout;

import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.fleet.description.View;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.NamedRelations;
import io.defradb.schema.change.TypeComparison;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Names the changes of policies, types and views in sentences. */
final class DefinitionSteps {
  private final List<String> steps = new ArrayList<>();

  private DefinitionSteps() {}

  /** Returns the steps; {@code adopted} has the hub's own types that become types of the fleet. */
  static List<String> between(
      Definitions before, List<CollectionVersion> adopted, Definitions after) {
    var plan = new DefinitionSteps();
    var relations = new NamedRelations(after.active());
    plan.compare("policy", before.policies(), after.policies(), NamedPolicy::name);
    for (CollectionVersion type :
        after.active().stream().sorted(Comparator.comparing(CollectionVersion::name)).toList()) {
      Predicate<CollectionVersion> isSame = it -> it.isActive() && it.name().equals(type.name());
      CollectionVersion shared = before.versions().stream().filter(isSame).findFirst().orElse(null);
      CollectionVersion old =
          shared != null ? shared : adopted.stream().filter(isSame).findFirst().orElse(null);
      if (shared == null) {
        plan.steps.add(
            (old == null
                    ? "Add the type " + type.name()
                    : "Share the existing type " + type.name() + " and keep its documents")
                + ".");
        CollectionVersion.Policy link = type.policy();
        after.policies().stream()
            .filter(it -> link != null && it.id().equals(link.id()))
            .findFirst()
            .ifPresent(it ->
                plan.steps.add("Protect " + type.name() + " with the policy " + it.name() + "."));
      }
      Set<String> had = old == null ? new TreeSet<>() : indexes(old);
      if (old != null) {
        plan.steps.addAll(new TypeComparison(relations.of(old), relations.of(type)).steps());
      }
      if (shared == null) {
        had.retainAll(indexes(type)); // the hub keeps its own indexes
      }
      plan.steps.addAll(TypeComparison.indexSteps(had, indexes(type)));
    }
    plan.compare("view", before.views(), after.views(), View::name);
    return plan.steps;
  }

  private <T> void compare(String noun, List<T> before, List<T> after, Function<T, String> name) {
    List<String> had = before.stream().map(name).toList();
    List<String> has = after.stream().map(name).toList();
    had.stream()
        .filter(it -> !has.contains(it))
        .forEach(it -> steps.add("Remove the " + noun + " " + it + "."));
    after.stream()
        .filter(it -> !before.contains(it))
        .map(name)
        .forEach(it ->
            steps.add((had.contains(it) ? "Change the " : "Add the ") + noun + " " + it + "."));
  }

  private static Set<String> indexes(CollectionVersion type) {
    return new TreeSet<>(
        type.indexes().stream().map(it -> TypeComparison.signature(type, it)).toList());
  }
}
