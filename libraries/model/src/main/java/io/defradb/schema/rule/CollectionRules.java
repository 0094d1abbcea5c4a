package io.defradb.schema.rule;

import io.defradb.error.DefraException;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Validation rules for a new or changed collection definition as a whole, such as a unique name and
 * an existing access policy.
 */
final class CollectionRules {
  private CollectionRules() {}

  static void namesDiffer(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    var names = new HashSet<String>();
    for (Definition definition : after.collections()) {
      CollectionDescription version = definition.version();
      if (version.isActive() && !version.name().isEmpty() && !names.add(version.name())) {
        validationErrors.add("collection already exists", "Name", version.name());
      }
    }
  }

  static void hasName(Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      if (definition.version().name().isEmpty()) {
        validationErrors.add("collection name can't be empty");
      }
    }
  }

  /** Returns a rule that validates policies with the access control system. */
  static Rule policyExists(PolicyCheck check) {
    return (after, before, validationErrors) -> {
      for (Definition definition : after.collections()) {
        CollectionVersion.Policy policy = definition.version().policy();
        if (policy != null) {
          try {
            check.check(policy.id(), policy.resourceName());
            check.checkFields(policy);
          } catch (DefraException e) {
            validationErrors.add(e);
          }
        }
      }
    };
  }

  static void onlyViewsAreComputed(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      CollectionDescription version = definition.version();
      if (!version.isView() && !version.isMaterialized()) {
        validationErrors.add(
            "non-materialized collections are not supported", "Collection", version.name());
      }
    }
  }

  static void materializedHasNoPolicy(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      CollectionDescription version = definition.version();
      if (version.isView() && version.isMaterialized() && version.policy() != null) {
        validationErrors.add("materialized views do not support ACP", "Collection", version.name());
      }
    }
  }

  /** Only views can be embedded. This is checked after all other rules, as in the Go node. */
  static void onlyViewsAreEmbedded(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      CollectionDescription version = definition.version();
      if (version.isEmbeddedOnly() && !version.isView()) {
        validationErrors.add(
            "no type found for given name",
            "Type",
            version.name() + "MutationInputArg",
            "Place",
            version.name(),
            "Remedy",
            "an interface is only for objects inside a view, declare a collection with type");
        return;
      }
    }
  }

  /** An active collection needs active versions of its related collections. */
  static void relationsHaveActiveTypes(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    Set<String> active =
        after.collections().stream()
            .filter(definition -> definition.version().isActive())
            .map(definition -> definition.version().collectionId())
            .collect(Collectors.toSet());
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = definition.kind(field.name());
        if (kind != null && definition.version().isActive()) {
          kind.target(definition.version().collectionId())
              .filter(target -> !active.contains(target))
              .ifPresent(target ->
                  validationErrors.add(
                      "no type found for given name",
                      "Type",
                      target,
                      "Place",
                      definition.place(field.name()),
                      "Remedy",
                      "keep a version of the related collection active"));
        }
      }
    }
  }
}
