package io.defradb.schema.change;

import io.defradb.document.LogicalType;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.NamedRelations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a stored type with its declaration in a file, for a fleet and for a single node. Each
 * difference is either a step or an obstacle. Relations are compared by the names of their types.
 */
public final class TypeComparison {
  private static final String NEW_TYPE =
      "declare a new type, and copy the documents with export and import";

  private final CollectionVersion old;
  private final CollectionVersion wanted;

  /** Both versions must come from {@link NamedRelations#of}. */
  public TypeComparison(CollectionVersion old, CollectionVersion wanted) {
    this.old = old;
    this.wanted = wanted;
  }

  /** Returns a field with the default, the deprecation and the relation of its declaration. */
  public static CollectionField merge(CollectionField field, CollectionField declared) {
    if (field.isInSchema() != declared.isInSchema()
        || (!field.kind().isRelation() && !field.kind().equals(declared.kind()))) {
      return field;
    }
    CollectionField merged =
        field.with(field.kind(), declared.defaultValue()).withDeprecation(declared.deprecation());
    String relation = declared.relationName();
    return relation == null || relation.equals(field.relationName())
        ? merged
        : merged.inRelation(relation);
  }

  /** Identifies an index by its effect, because its name can differ between nodes. */
  public static String signature(CollectionVersion type, IndexDescription index) {
    return type.name()
        + index.fields().stream()
            .map(it -> it.name() + (it.isDescending() ? " DESC" : ""))
            .collect(Collectors.joining(", ", "(", ")"))
        + (index.isUnique() ? " unique" : "");
  }

  /** Returns the sentences that lead from one set of index signatures to another. */
  public static List<String> indexSteps(Collection<String> had, Collection<String> has) {
    return Stream.concat(
            lacking(had, has).sorted().map(it -> "Remove the index " + it + "."),
            lacking(has, had).sorted().map(it -> "Add the index " + it + "."))
        .toList();
  }

  /** Returns a sentence for each possible change of the fields and their declarations. */
  public List<String> steps() {
    List<String> steps = new ArrayList<>();
    for (CollectionField field : NamedRelations.writtenFields(wanted)) {
      String place = place(field.name());
      CollectionField was = old.field(field.name()).orElse(null);
      boolean isRelation = field.kind().isRelation();
      if (was == null) {
        steps.add(
            "Add the "
                + (isRelation ? "relation " : "field ")
                + place
                + ": "
                + field.kind().text()
                + ".");
        continue;
      }
      if (!Objects.equals(was.defaultValue(), field.defaultValue())) {
        steps.add(
            (field.defaultValue() == null ? "Remove" : "Change")
                + " the default of "
                + place
                + ".");
      }
      if (isRelation && !Objects.equals(was.relationName(), field.relationName())) {
        steps.add("Name the relation of " + place + " " + field.relationName() + ".");
      }
      if (!Objects.equals(was.deprecation(), field.deprecation())) {
        steps.add(
            (field.deprecation() == null ? "Remove the deprecation of " : "Deprecate ")
                + place
                + ".");
      }
    }
    DocumentIdentity was = old.identity();
    DocumentIdentity now = wanted.identity();
    if (now.hasKey() && !was.hasKey()) {
      steps.add("Add the key " + old.name() + "(" + String.join(", ", now.key()) + ").");
    }
    lacking(now.generated(), was.generated())
        .forEach(it -> steps.add("Generate the values of " + place(it) + "."));
    lacking(now.decimals(), was.decimals())
        .forEach(it -> steps.add("Treat " + place(it) + " as a decimal."));
    now.logicalTypes()
        .byField()
        .forEach((field, logical) -> {
          if (!logical.equals(was.logicalTypes().byField().get(field))) {
            steps.add("Give " + place(field) + " the logical type " + logical + ".");
          }
        });
    return steps;
  }

  /** Returns each change that would lose data, with the way to get there. */
  public List<String> obstacles() {
    List<String> reasons = new ArrayList<>();
    for (CollectionField field : NamedRelations.writtenFields(old)) {
      obstacle(field).ifPresent(reasons::add);
    }
    DocumentIdentity was = old.identity();
    DocumentIdentity now = wanted.identity();
    if (was.hasKey() && !was.isKey(now.key())) {
      reasons.add(
          "the @key of "
              + old.name()
              + " must stay "
              + String.join(", ", was.key())
              + ": for another key, "
              + NEW_TYPE);
    }
    lacking(was.generated(), now.generated())
        .forEach(it -> reasons.add(replaceField("@generated cannot be removed from " + place(it))));
    lacking(was.decimals(), now.decimals())
        .forEach(it -> reasons.add(replaceField("@decimal cannot be removed from " + place(it))));
    was.logicalTypes()
        .byField()
        .forEach((field, type) -> {
          LogicalType next = now.logicalTypes().byField().get(field);
          if (next == null || !type.union(next).equals(next)) {
            reasons.add(replaceField("@logical of " + place(field) + " can only be widened"));
          }
        });
    if (old.isBranchable() != wanted.isBranchable()) {
      reasons.add("@branchable of " + old.name() + " cannot change: " + NEW_TYPE);
    }
    return reasons;
  }

  private Optional<String> obstacle(CollectionField field) {
    String place = place(field.name());
    CollectionField now = wanted.field(field.name()).orElse(null);
    if (now == null) {
      return Optional.of(
          "the field "
              + place
              + " is missing in the file, and fields cannot be removed: keep it as `"
              + field.name()
              + ": "
              + field.kind().text()
              + " @deprecated`");
    }
    if (!field.kind().equals(now.kind())) {
      return Optional.of(
          replaceField(
              "the type of "
                  + place
                  + " cannot change from "
                  + field.kind().text()
                  + " to "
                  + now.kind().text()));
    }
    if (field.isPrimary() != now.isPrimary()) {
      return Optional.of(
          "the side that stores the relation "
              + place
              + " cannot change: mark "
              + (field.isPrimary() ? "this" : "the other")
              + " side with @primary");
    }
    if (field.isStored() && now.isStored() && field.crdt() != now.crdt()) {
      return Optional.of(replaceField("the @crdt of " + place + " cannot change"));
    }
    if (field.sizeRequired() != now.sizeRequired()) {
      return Optional.of(replaceField("the size of " + place + " cannot change"));
    }
    return old.policy() == null
            || Objects.equals(
                old.fieldPolicies().get(field.name()), wanted.fieldPolicies().get(field.name()))
        ? Optional.empty()
        : Optional.of(replaceField("the @permission of " + place + " cannot change"));
  }

  /** Returns why the type cannot get the wanted policy; empty if its policy stays. */
  public Optional<String> policyObstacle() {
    CollectionVersion.Policy link = old.policy();
    if (link == null ? wanted.policy() == null : link.hasResourceOf(wanted.policy())) {
      return Optional.empty();
    }
    return Optional.of(
        (link == null
                ? "the existing type "
                    + old.name()
                    + " cannot get a policy, because its documents have no owners"
                : "the policy of "
                    + old.name()
                    + " cannot be "
                    + (wanted.policy() == null ? "removed" : "changed"))
            + ": "
            + NEW_TYPE);
  }

  private static String replaceField(String reason) {
    return reason + ": add a field with another name, copy the values, and deprecate this field";
  }

  private String place(String field) {
    return old.name() + "." + field;
  }

  private static Stream<String> lacking(Collection<String> these, Collection<String> in) {
    return these.stream().distinct().filter(it -> !in.contains(it));
  }
}
