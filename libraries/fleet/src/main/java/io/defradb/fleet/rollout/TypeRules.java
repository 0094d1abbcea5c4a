package io.defradb.fleet.rollout;

import io.defradb.document.LogicalType;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Rejects the changes of a type that would lose data, or that the members cannot make. */
final class TypeRules {
  private TypeRules() {}

  /** Returns a reason for each change of a field or of the key that is not possible. */
  static List<String> violations(
      CollectionVersion old, CollectionVersion wanted, Map<String, String> namesById) {
    List<String> reasons = new ArrayList<>();
    for (CollectionField field : old.fields()) {
      String place = old.name() + "." + field.name();
      CollectionField now = wanted.field(field.name()).orElse(null);
      if (now == null) {
        if (field.kind().isRelation() || field.relationName() == null) {
          reasons.add(
              "the field " + place + " is missing in the file, and fields cannot be removed");
        }
      } else if (!field.kind().isSame(now.kind(), old.collectionId())) {
        reasons.add(
            "the type of "
                + place
                + " cannot change from "
                + kind(old, field, namesById)
                + " to "
                + kind(old, now, namesById));
      } else if (field.isPrimary() != now.isPrimary()) {
        reasons.add("the side that stores the relation " + place + " cannot change");
      } else if (field.isStored() && now.isStored() && field.crdt() != now.crdt()) {
        reasons.add("the @crdt of " + place + " cannot change");
      } else if (field.sizeRequired() != now.sizeRequired()) {
        reasons.add("the size of " + place + " cannot change");
      } else if (old.policy() != null
          && !Objects.equals(
              old.fieldPolicies().get(field.name()), wanted.fieldPolicies().get(field.name()))) {
        reasons.add("the @permission of " + place + " cannot change");
      }
    }
    DocumentIdentity identity = old.identity();
    if (identity.hasKey() && !identity.isKey(wanted.identity().key())) {
      reasons.add("the @key of " + old.name() + " must stay " + String.join(", ", identity.key()));
    }
    identity.generated().stream()
        .filter(it -> !wanted.identity().generated().contains(it))
        .forEach(it -> reasons.add("@generated cannot be removed from " + old.name() + "." + it));
    identity.decimals().stream()
        .filter(it -> !wanted.identity().decimals().contains(it))
        .forEach(it -> reasons.add("@decimal cannot be removed from " + old.name() + "." + it));
    identity
        .logicalTypes()
        .byField()
        .forEach(
            (field, type) -> {
              LogicalType next = wanted.identity().logicalTypes().byField().get(field);
              if (next == null || !type.union(next).equals(next)) {
                reasons.add("@logical of " + old.name() + "." + field + " can only be widened");
              }
            });
    if (old.isBranchable() != wanted.isBranchable()) {
      reasons.add("@branchable of " + old.name() + " cannot change");
    }
    return reasons;
  }

  /** Returns why a type of the fleet cannot get the wanted policy; empty if its policy stays. */
  static Optional<String> policyViolation(CollectionVersion old, CollectionVersion wanted) {
    CollectionVersion.Policy link = old.policy();
    if (link == null ? wanted.policy() == null : link.hasResourceOf(wanted.policy())) {
      return Optional.empty();
    }
    if (old.policy() == null) {
      return Optional.of(
          "the existing type "
              + old.name()
              + " cannot get a policy, because its documents have no owners");
    }
    return Optional.of(
        "the policy of "
            + old.name()
            + " cannot be "
            + (wanted.policy() == null ? "removed" : "changed"));
  }

  /** Returns the type of a field as SDL spells it. */
  static String kind(CollectionVersion host, CollectionField field, Map<String, String> namesById) {
    return field
        .kind()
        .target(host.collectionId())
        .map(namesById::get)
        .map(name -> field.kind().isArray() ? "[" + name + "]" : name)
        .orElse(field.kind().text());
  }
}
