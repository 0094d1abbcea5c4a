package io.defradb.schema.rule;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.FieldPolicy;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.RelationSides;
import java.util.List;
import java.util.Objects;

/** Rejects the definitions in which a field's policy could not be enforced. */
public final class FieldPolicyRules {
  private FieldPolicyRules() {}

  /**
   * Returns the policy that all versions of a collection must have after a change. Only a new field
   * can get a policy, because the commits of an existing field are neither encrypted nor checked.
   *
   * @param before the versions that stored documents can have
   * @param declared all versions, both before and after the change
   * @throws DefraException INVALID_SCHEMA
   */
  public static CollectionVersion.Policy combine(
      CollectionVersion.Policy link,
      List<CollectionVersion> before,
      List<CollectionVersion> declared) {
    CollectionVersion.Policy all = link;
    for (CollectionVersion version : declared) {
      all = all.withFields(version.fieldPolicies());
    }
    for (CollectionVersion version : before) {
      for (String name : all.fields().keySet()) {
        if (!version.isLeftOver()
            && version.indexOf(name) >= 0
            && !version.fieldPolicies().containsKey(name)) {
          throw invalid(
              "an existing field cannot get @permission: add a new field, or export the documents and drop the collection",
              version,
              name);
        }
      }
    }
    return all;
  }

  /** Returns whether {@code next} protects documents and common fields as {@code former} does. */
  public static boolean keepsProtection(CollectionVersion former, CollectionVersion next) {
    CollectionVersion.Policy link = former.policy();
    return link == null
        ? next.policy() == null
        : link.hasResourceOf(next.policy())
            && link.fields().entrySet().stream()
                .filter(field -> next.indexOf(field.getKey()) >= 0)
                .allMatch(
                    field -> field.getValue().equals(next.fieldPolicies().get(field.getKey())));
  }

  /** Throws INVALID_SCHEMA unless a version can be active with its field policies. */
  public static void check(CollectionVersion version) {
    for (String name : version.fieldPolicies().keySet()) {
      version.field(name).ifPresent(field -> check(version, field));
    }
    for (IndexDescription index : version.indexes()) {
      for (IndexDescription.IndexedField field : index.fields()) {
        if (version.isSecret(field.name())) {
          throw invalid(
              "a field with a read permission cannot be indexed, because the index would reveal its values",
              version,
              field.name());
        }
      }
    }
    for (CollectionVersion.VectorEmbedding embedding : version.vectorEmbeddings()) {
      FieldPolicy vector = version.fieldPolicies().get(embedding.fieldName());
      if (!embedding.fields().stream()
          .allMatch(name -> Objects.equals(vector, version.fieldPolicies().get(name)))) {
        throw invalid(
            "an embedding and all its source fields must have the same @permission",
            version,
            embedding.fieldName());
      }
    }
  }

  private static void check(CollectionVersion version, CollectionField field) {
    String name = field.name();
    if (!field.isStored()
        || version.fields().stream()
            .anyMatch(
                it -> it.kind().isRelation() && RelationSides.keyName(it.name()).equals(name))) {
      throw invalid(
          "a relation cannot have @permission: store the link in a protected document",
          version,
          name);
    }
    if (version.identity().key().contains(name)
        || version.identity().generated().contains(name)
        || name.equals(DocumentIdentity.GENERATION)) {
      throw invalid("a field that identifies the document cannot have @permission", version, name);
    }
    if (field.crdt().isCounter() && version.isSecret(name)) {
      throw invalid(
          "a counter cannot have a read permission, because a node without all keys would show a wrong sum",
          version,
          name);
    }
  }

  private static DefraException invalid(String text, CollectionVersion version, String field) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, text, "Place", version.name() + "." + field);
  }
}
