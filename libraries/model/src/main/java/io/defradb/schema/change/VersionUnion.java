package io.defradb.schema.change;

import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.SchemaIds;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Combines this node's active version of a type with another node's, so that neither loses a field.
 * Where both have a default or a setting, this node's stays.
 *
 * @param local its relations must already refer to the other node's collections
 */
public record VersionUnion(CollectionVersion local, CollectionVersion remote) {
  /** Returns whether the schema of one version has all fields of another. */
  public static boolean covers(CollectionVersion one, CollectionVersion other) {
    return missing(one, other).isEmpty();
  }

  /** Omits the versions that share their list of fields with an earlier version of their type. */
  public static List<CollectionVersion> withDistinctFields(List<CollectionVersion> versions) {
    Map<List<CollectionField>, String> names = new IdentityHashMap<>();
    return versions.stream()
        .filter(it -> !it.name().equals(names.put(it.fields(), it.name())))
        .toList();
  }

  /** Returns a field that two versions of a collection define differently. */
  public static Optional<String> conflict(CollectionVersion one, CollectionVersion other) {
    return one.fields().stream()
        .map(CollectionField::name)
        .filter(name -> {
          CollectionField field = one.field(name).orElseThrow();
          CollectionField same = other.field(name).orElse(field);
          return !field.kind().isSame(same.kind(), other.collectionId())
              || field.isInSchema() != same.isInSchema()
              || (field.isStored() && field.crdt() != same.crdt());
        })
        .findFirst();
  }

  /** Returns a version whose relations lead to the new IDs of replaced collections. */
  public static CollectionVersion retarget(CollectionVersion version, Map<String, String> newIds) {
    if (newIds.isEmpty()) {
      return version.withFieldNumbers(List.of());
    }
    String id = version.collectionId();
    UnaryOperator<SchemaFieldKind> moved =
        kind ->
            kind.target(id)
                .filter(target -> newIds.containsKey(target) || newIds.containsKey(id))
                .<SchemaFieldKind>map(target ->
                    target.equals(id)
                        ? new SchemaFieldKind.SelfRef("", kind.isArray())
                        : new SchemaFieldKind.CollectionRef(
                            newIds.getOrDefault(target, target), kind.isArray()))
                .orElse(kind);
    Schema schema = version.schema();
    List<SchemaField> shared =
        schema.fields().stream()
            .map(it -> new SchemaField(it.name(), moved.apply(it.kind()), it.crdt()))
            .toList();
    return version.withFields(
        version.fields().stream()
            .map(it -> it.with(moved.apply(it.kind()), it.defaultValue()))
            .toList(),
        new Schema(schema.root(), schema.versionId(), schema.name(), shared));
  }

  /** Returns one of the two versions, or its successor if it lacks stored fields of the other. */
  public CollectionVersion basedOn(boolean isRemote) {
    CollectionVersion base = isRemote ? remote : local;
    CollectionVersion other = isRemote ? local : remote;
    var fields = new ArrayList<CollectionField>();
    base.fields().forEach(field -> fields.add(combined(field)));
    other.fields().stream().filter(field -> base.indexOf(field.name()) < 0).forEach(fields::add);
    var shared = new ArrayList<>(base.schema().fields());
    if (!shared.addAll(missing(base, other))) {
      return base.withFields(fields, base.schema());
    }
    var patched = new Schema(base.collectionId(), base.versionId(), base.name(), shared);
    return base.next(fields, SchemaIds.assign(List.of(patched)).getFirst(), null);
  }

  private CollectionField combined(CollectionField field) {
    CollectionField here = local.field(field.name()).orElse(field);
    CollectionField there = remote.field(field.name()).orElse(field);
    if (here.isInSchema() != field.isInSchema()) {
      return field; // the unused second field of a relation key that the type declares itself
    }
    CollectionField chosen =
        here.relationName() == null && there.relationName() != null ? there : here;
    boolean isFilled =
        here.defaultValue() != null || local.identity().generated().contains(field.name());
    return chosen
        .with(field.kind(), isFilled ? here.defaultValue() : there.defaultValue())
        .withDeprecation(here.deprecation() != null ? here.deprecation() : there.deprecation());
  }

  private static List<SchemaField> missing(CollectionVersion base, CollectionVersion other) {
    return other.schema().fields().stream()
        .filter(field -> base.schema().field(field.name()).isEmpty())
        .toList();
  }
}
