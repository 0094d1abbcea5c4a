package io.defradb.fleet.rollout;

import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.fleet.description.View;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Names the changes of policies, types and views in sentences. */
final class DefinitionSteps {
  private final List<String> steps = new ArrayList<>();
  private final Map<String, String> namesById = new HashMap<>();

  private DefinitionSteps() {}

  /** Returns the steps; {@code adopted} has the hub's own types that become types of the fleet. */
  static List<String> between(
      Definitions before, List<CollectionVersion> adopted, Definitions after) {
    var plan = new DefinitionSteps();
    after.active().forEach(it -> plan.namesById.put(it.collectionId(), it.name()));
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
            .ifPresent(
                it ->
                    plan.steps.add(
                        "Protect " + type.name() + " with the policy " + it.name() + "."));
      }
      if (old != null) {
        plan.compareFields(old, type);
      }
      Set<String> had = old == null ? Set.of() : indexes(old);
      if (shared != null) {
        had.stream()
            .filter(it -> !indexes(type).contains(it))
            .forEach(it -> plan.steps.add("Remove the index " + it + "."));
      }
      indexes(type).stream()
          .filter(it -> !had.contains(it))
          .forEach(it -> plan.steps.add("Add the index " + it + "."));
    }
    plan.compare("view", before.views(), after.views(), View::name);
    return plan.steps;
  }

  private void compareFields(CollectionVersion old, CollectionVersion type) {
    for (CollectionField field : type.fields()) {
      String place = type.name() + "." + field.name();
      CollectionField was = old.field(field.name()).orElse(null);
      boolean isRelation = field.kind().isRelation();
      if (was == null) {
        if (isRelation || field.relationName() == null) {
          steps.add(
              "Add the "
                  + (isRelation ? "relation " : "field ")
                  + place
                  + ": "
                  + TypeRules.kind(type, field, namesById)
                  + ".");
        }
      } else if (!Objects.equals(was.defaultValue(), field.defaultValue())) {
        steps.add(
            (field.defaultValue() == null ? "Remove" : "Change")
                + " the default of "
                + place
                + ".");
      } else if (isRelation && !Objects.equals(was.relationName(), field.relationName())) {
        steps.add("Name the relation of " + place + " " + field.relationName() + ".");
      }
      if (was != null && !Objects.equals(was.deprecation(), field.deprecation())) {
        steps.add(
            (field.deprecation() == null ? "Remove the deprecation of " : "Deprecate ")
                + place
                + ".");
      }
    }
    if (type.identity().hasKey() && !old.identity().hasKey()) {
      steps.add(
          "Add the key " + type.name() + "(" + String.join(", ", type.identity().key()) + ").");
    }
    type.identity().generated().stream()
        .filter(it -> !old.identity().generated().contains(it))
        .forEach(it -> steps.add("Generate the values of " + type.name() + "." + it + "."));
    type.identity().decimals().stream()
        .filter(it -> !old.identity().decimals().contains(it))
        .forEach(it -> steps.add("Treat " + type.name() + "." + it + " as a decimal."));
    type.identity()
        .logicalTypes()
        .byField()
        .forEach(
            (field, logical) -> {
              if (!logical.equals(old.identity().logicalTypes().byField().get(field))) {
                steps.add(
                    "Give " + type.name() + "." + field + " the logical type " + logical + ".");
              }
            });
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
        .forEach(
            it ->
                steps.add((had.contains(it) ? "Change the " : "Add the ") + noun + " " + it + "."));
  }

  private static Set<String> indexes(CollectionVersion type) {
    return new TreeSet<>(
        type.indexes().stream().map(it -> ManagedNames.signature(type, it)).toList());
  }
}
