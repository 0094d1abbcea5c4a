package io.defradb.fleet.rollout;

import io.defradb.crdt.CrdtType;
import io.defradb.db.Catalog;
import io.defradb.ddl.SchemaOffer;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.NamedRelations;
import io.defradb.schema.RelationCompletion;
import io.defradb.schema.RelationSides;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.SchemaIds;
import io.defradb.schema.change.TypeComparison;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extends the version history of a fleet to the types of a file. New types get the IDs that adding
 * their SDL gives them; a type with new stored fields gets one new version.
 */
final class TypeHistory {
  private final List<CollectionVersion> history;
  private final Set<String> shared = new HashSet<>();
  private final Map<String, CollectionVersion> former = new TreeMap<>();
  private final Map<String, String> idsByName = new HashMap<>();

  /**
   * Starts from the fleet's versions.
   *
   * @param adopted the versions of the hub's own types that become types of the fleet
   */
  TypeHistory(List<CollectionVersion> current, List<CollectionVersion> adopted) {
    history = Stream.concat(current.stream(), adopted.stream()).toList();
    current.forEach(it -> shared.add(it.name()));
    history.stream().filter(CollectionVersion::isActive).forEach(it -> former.put(it.name(), it));
  }

  /** Returns the versions of the hub's types that a file names for the first time. */
  static List<CollectionVersion> adopt(
      Catalog catalog, List<CollectionDraft> types, Set<String> shared) {
    Set<String> names = types.stream().map(CollectionDraft::name).collect(Collectors.toSet());
    List<CollectionVersion> named =
        catalog.active().stream().filter(it -> names.contains(it.name()) && !it.isView()).toList();
    Set<String> ids =
        named.stream().map(CollectionVersion::collectionId).collect(Collectors.toSet());
    List<String> adopted =
        named.stream().map(CollectionVersion::name).filter(it -> !shared.contains(it)).toList();
    if (adopted.isEmpty()) {
      return List.of();
    }
    return SchemaOffer.select(catalog.all(), adopted, _ -> true).versions().stream()
        .filter(it -> adopted.contains(it.name()))
        .map(it -> withoutLocalSides(it, ids))
        .filter(
            it -> it.isActive() || it.fields().stream().noneMatch(field -> leaves(it, field, ids)))
        .toList();
  }

  /** Omits the secondary sides of relations with types that stay local. */
  private static CollectionVersion withoutLocalSides(CollectionVersion version, Set<String> ids) {
    Set<String> sides =
        version.fields().stream()
            .filter(it -> leaves(version, it, ids))
            .flatMap(it -> Stream.of(it.name(), RelationSides.keyName(it.name())))
            .collect(Collectors.toSet());
    return version.withFields(
        version.fields().stream()
            .filter(it -> it.isInSchema() || !sides.contains(it.name()))
            .toList(),
        version.schema());
  }

  private static boolean leaves(CollectionVersion host, CollectionField field, Set<String> ids) {
    return field.kind().target(host.collectionId()).filter(it -> !ids.contains(it)).isPresent();
  }

  /** Returns all versions after the change. Throws INVALID_SCHEMA with every impossible change. */
  List<CollectionVersion> extend(List<CollectionDraft> types, List<NamedPolicy> policies) {
    Map<String, NamedPolicy> byName =
        policies.stream().collect(Collectors.toMap(NamedPolicy::name, it -> it));
    var rules =
        new SchemaValidator((name, resource) ->
            PolicyIds.requireResource(Objects.requireNonNull(byName.get(name)), resource));
    List<CollectionVersion> declared = new NewCollections(rules).make(types, List.of());
    Map<String, String> declaredNames =
        declared.stream()
            .collect(Collectors.toMap(CollectionVersion::collectionId, CollectionVersion::name));
    List<CollectionVersion> unresolved =
        declared.stream().map(it -> withKinds(it, kind -> named(kind, it, declaredNames))).toList();
    Map<String, Schema> roots = new HashMap<>();
    SchemaIds.assign(
            unresolved.stream()
                .filter(it -> !former.containsKey(it.name()))
                .map(it -> new Schema("", "", it.name(), it.schema().fields()))
                .toList())
        .forEach(it -> roots.put(it.name(), it));
    roots.forEach((name, schema) -> idsByName.put(name, schema.root()));
    former.forEach((name, version) -> idsByName.put(name, version.collectionId()));
    var stored = new NamedRelations(former.values());
    var fresh = new NamedRelations(declared);
    Map<String, CollectionVersion> declaredByName =
        declared.stream().collect(Collectors.toMap(CollectionVersion::name, it -> it));

    List<String> reasons = new ArrayList<>();
    former.keySet().stream()
        .filter(name -> !declaredNames.containsValue(name))
        .forEach(name ->
            reasons.add(
                "the type " + name + " is missing in the file, and types cannot be removed"));
    Map<String, CollectionVersion> versions = new TreeMap<>();
    for (CollectionVersion type : unresolved) {
      CollectionVersion old = former.get(type.name());
      CollectionVersion.Policy link = type.policy();
      CollectionVersion.Policy policy =
          link == null
              ? null
              : new CollectionVersion.Policy(
                  Objects.requireNonNull(byName.get(link.id())).id(),
                  link.resourceName(),
                  link.fields());
      Schema schema = old == null ? Objects.requireNonNull(roots.get(type.name())) : old.schema();
      CollectionVersion wanted =
          resolved(
              version(
                  type.withSettings(policy, type.isBranchable(), List.of()),
                  schema,
                  type.fields(),
                  List.of()));
      if (old != null) {
        var comparison =
            new TypeComparison(
                stored.of(old),
                fresh.of(
                    Objects.requireNonNull(declaredByName.get(old.name()))
                        .withSettings(policy, type.isBranchable(), List.of())));
        reasons.addAll(comparison.obstacles());
        if (shared.contains(old.name())) {
          comparison.policyObstacle().ifPresent(reasons::add);
        }
        history.stream()
            .filter(it -> it.name().equals(old.name()))
            .forEach(it ->
                versions.put(
                    it.versionId(),
                    it.withActive(false)
                        .withIndexes(List.of())
                        .withSettings(policy, it.isBranchable(), List.of())));
        wanted = successor(old, wanted, type.schema());
      }
      versions.put(wanted.versionId(), wanted);
    }
    if (!reasons.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "the change would lose data or rights: " + String.join("; ", reasons));
    }
    Map<String, CollectionVersion> active =
        versions.values().stream()
            .filter(CollectionVersion::isActive)
            .collect(Collectors.toMap(CollectionVersion::name, it -> it));
    return versions.values().stream().map(it -> RelationCompletion.complete(it, active)).toList();
  }

  /** Hashes the new stored fields as a patch does, so that other nodes can reach the same ID. */
  private CollectionVersion successor(
      CollectionVersion old, CollectionVersion wanted, Schema declared) {
    List<CollectionField> fields = new ArrayList<>();
    for (CollectionField field : old.fields()) {
      fields.add(TypeComparison.merge(field, wanted.field(field.name()).orElse(field)));
    }
    wanted.fields().stream().filter(it -> old.indexOf(it.name()) < 0).forEach(fields::add);
    List<SchemaField> added =
        declared.fields().stream().filter(it -> old.schema().field(it.name()).isEmpty()).toList();
    if (added.isEmpty()) {
      return version(wanted, old.schema(), fields, old.sources());
    }
    Set<String> keys =
        added.stream()
            .filter(it -> it.kind().isRelation())
            .map(it -> RelationSides.keyName(it.name()))
            .collect(Collectors.toCollection(TreeSet::new));
    List<SchemaField> stored = new ArrayList<>(old.schema().fields());
    added.stream().filter(it -> !keys.contains(it.name())).forEach(stored::add);
    keys.stream()
        .filter(it -> old.schema().field(it).isEmpty())
        .forEach(it ->
            stored.add(
                new SchemaField(it, new SchemaFieldKind.Scalar(FieldKind.ID), CrdtType.NONE)));
    Schema schema =
        SchemaIds.assign(
                List.of(new Schema(old.collectionId(), old.versionId(), old.name(), stored)))
            .getFirst();
    return resolved(
        version(
            wanted,
            schema,
            fields,
            List.of(new CollectionVersion.Source.Collection(old.versionId(), null))));
  }

  private static CollectionVersion version(
      CollectionVersion settings,
      Schema schema,
      List<CollectionField> fields,
      List<CollectionVersion.Source> sources) {
    return new CollectionVersion(
        schema.name(),
        schema.versionId(),
        schema.root(),
        sources,
        fields,
        settings.indexes(),
        settings.policy(),
        true,
        true,
        settings.isBranchable(),
        false,
        List.of(),
        schema,
        List.of(),
        settings.identity());
  }

  private CollectionVersion resolved(CollectionVersion version) {
    return withKinds(
        version,
        kind -> {
          if (!(kind instanceof SchemaFieldKind.Named target)) {
            return kind;
          }
          return target.name().equals(version.name())
              ? new SchemaFieldKind.SelfRef("", kind.isArray())
              : new SchemaFieldKind.CollectionRef(
                  Objects.requireNonNull(idsByName.get(target.name())), kind.isArray());
        });
  }

  private static SchemaFieldKind named(
      SchemaFieldKind kind, CollectionVersion host, Map<String, String> names) {
    return kind.target(host.collectionId())
        .map(names::get)
        .<SchemaFieldKind>map(name -> new SchemaFieldKind.Named(name, kind.isArray()))
        .orElse(kind);
  }

  private static CollectionVersion withKinds(
      CollectionVersion version, UnaryOperator<SchemaFieldKind> change) {
    Schema schema = version.schema();
    return version.withFields(
        version.fields().stream()
            .map(it -> it.with(change.apply(it.kind()), it.defaultValue()))
            .toList(),
        new Schema(
            schema.root(),
            schema.versionId(),
            schema.name(),
            schema.fields().stream()
                .map(it -> new SchemaField(it.name(), change.apply(it.kind()), it.crdt()))
                .toList()));
  }
}
