package io.defradb.schema.change;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationSides;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Joins the sides of relations when existing collections get new fields. A secondary side and the
 * name of a relation are not part of a schema. They are therefore added to all versions of a
 * collection, and no version ID changes. Use one object per change.
 */
public final class AddedRelations {

  private final VersionSet versions;

  /**
   * Starts a change.
   *
   * @param all all versions, active and inactive
   */
  public AddedRelations(List<CollectionVersion> all) {
    this(new VersionSet(all));
  }

  AddedRelations(VersionSet versions) {
    this.versions = versions;
  }

  /**
   * Returns whether a field of an extension stores nothing, because it is the secondary side of a
   * relation.
   *
   * @param extensions all extensions of the text
   */
  public boolean isSecondary(
      String type, CollectionDraft.Field field, List<CollectionDraft> extensions) {
    if (!(field.kind() instanceof SchemaFieldKind.Named kind) || field.isMarkedPrimary()) {
      return false;
    }
    return kind.isArray()
        || extensions.stream().anyMatch(it -> it.hasPrimarySideOf(type, field))
        || primarySides(type, field).stream()
            .anyMatch(other -> field.isRelationNamed() || other.isPairable());
  }

  /**
   * Applies the relations of one SDL text. Its new types and the stored fields of its extensions
   * must already be among the versions.
   *
   * @return the versions to store
   * @throws DefraException INVALID_SCHEMA
   */
  public List<CollectionVersion> apply(
      List<CollectionDraft> added, List<CollectionDraft> extensions, SchemaValidator rules) {
    Set<String> addedNames = added.stream().map(CollectionDraft::name).collect(Collectors.toSet());
    List<Definition> before =
        active().stream().filter(it -> !addedNames.contains(it.version().name())).toList();
    forEachRelation(
        extensions,
        (type, field) -> {
          if (active(type).field(field.name()).isEmpty()) {
            addSecondary(type, field);
          } else if (field.isRelationNamed() || field.isMarkedPrimary()) {
            setRelation(type, field.name(), Objects.requireNonNull(field.relationName()));
          }
        });
    forEachRelation(added, this::join);
    forEachRelation(extensions, this::join);
    rules.checkNew(active(), before, Set.of());
    return versions.changes();
  }

  /** Adds the list of the documents of {@code target} that link to one of {@code type}. */
  void addList(String type, String fieldName, String target, SchemaValidator rules) {
    var list =
        new CollectionDraft.Field(
            fieldName,
            new SchemaFieldKind.Named(target, true),
            CrdtType.NONE,
            RelationSides.defaultName(type, target),
            false,
            false,
            null,
            0,
            null);
    List<Definition> before = active();
    addSecondary(type, list);
    join(type, list);
    rules.checkNew(active(), before, Set.of());
  }

  private static void forEachRelation(
      List<CollectionDraft> drafts, BiConsumer<String, CollectionDraft.Field> action) {
    for (CollectionDraft draft : drafts) {
      draft.fields().stream()
          .filter(field -> field.kind().isRelation())
          .forEach(field -> action.accept(draft.name(), field));
    }
  }

  private void addSecondary(String type, CollectionDraft.Field field) {
    CollectionVersion host = active(type);
    var added = new ArrayList<CollectionField>();
    added.add(local(field.name(), resolve(type, (SchemaFieldKind.Named) field.kind()), field));
    if (!field.kind().isArray()) {
      added.add(
          local(
              RelationSides.keyName(field.name()),
              new SchemaFieldKind.Scalar(FieldKind.ID),
              field));
    }
    added.forEach(it -> SchemaChange.requireNewName(host, it.name()));
    versions.requireSameKinds(host, added);
    for (CollectionVersion version : versions.versionsOf(host)) {
      var fields = new ArrayList<>(version.fields());
      added.stream().filter(it -> version.indexOf(it.name()) < 0).forEach(fields::add);
      versions.put(version.withFields(fields, version.schema()));
    }
  }

  private static CollectionField local(
      String name, SchemaFieldKind kind, CollectionDraft.Field relation) {
    return new CollectionField(
        name, kind, CrdtType.NONE, relation.relationName(), false, false, false, null, 0);
  }

  /** Resolves the name of a type. An unknown one stays, and validation reports it. */
  private SchemaFieldKind resolve(String type, SchemaFieldKind.Named kind) {
    if (kind.name().equals(type)) {
      return new SchemaFieldKind.SelfRef("", kind.isArray());
    }
    return versions
        .activeByName(kind.name())
        .<SchemaFieldKind>map(
            it -> new SchemaFieldKind.CollectionRef(it.collectionId(), kind.isArray()))
        .orElse(kind);
  }

  /** Puts the primary side that a secondary one refers to into the same relation. */
  private void join(String type, CollectionDraft.Field field) {
    if (active(type).field(field.name()).orElseThrow().isPrimary()) {
      return;
    }
    String target = ((SchemaFieldKind.Named) field.kind()).name();
    List<CollectionField> found = primarySides(type, field);
    if (found.isEmpty() && field.kind().isArray()) {
      found = unpaired(type, field).stream().filter(it -> it.relationName() == null).toList();
    }
    if (found.size() > 1) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "several fields lead back: choose one with @relation(name: \""
              + found.getFirst().name()
              + "\")",
          "Place",
          type + "." + field.name(),
          "Fields",
          found.stream().map(it -> target + "." + it.name()).collect(Collectors.joining(", ")));
    }
    String relation = Objects.requireNonNull(field.relationName());
    if (found.size() == 1 && !relation.equals(found.getFirst().relationName())) {
      setRelation(target, found.getFirst().name(), relation);
    }
  }

  /**
   * Returns the fields that can be the primary side of {@code field}. The argument of {@code
   * @relation} is the name of their relation, or of a field whose relation was given no name.
   */
  private List<CollectionField> primarySides(String type, CollectionDraft.Field field) {
    List<CollectionField> unpaired = unpaired(type, field);
    String byDefault =
        RelationSides.defaultName(type, ((SchemaFieldKind.Named) field.kind()).name());
    List<CollectionField> unnamed =
        unpaired.stream()
            .filter(it -> it.relationName() == null || byDefault.equals(it.relationName()))
            .toList();
    if (!field.isRelationNamed()) {
      return unnamed;
    }
    List<CollectionField> named =
        unpaired.stream()
            .filter(it -> Objects.equals(it.relationName(), field.relationName()))
            .toList();
    return named.isEmpty()
        ? unnamed.stream().filter(it -> it.name().equals(field.relationName())).toList()
        : named;
  }

  /** Returns the primary fields that lead back to {@code type} and have no other secondary side. */
  private List<CollectionField> unpaired(String type, CollectionDraft.Field field) {
    CollectionVersion secondary = active(type);
    CollectionVersion primary =
        versions.activeByName(((SchemaFieldKind.Named) field.kind()).name()).orElse(null);
    if (primary == null) {
      return List.of();
    }
    return primary.fields().stream()
        .filter(it -> it.isPrimary() && RelationSides.leadsTo(primary, it, secondary))
        .filter(it ->
            RelationSides.otherSide(primary, it, secondary)
                .filter(other -> !other.name().equals(field.name()))
                .isEmpty())
        .toList();
  }

  /** Names the relation of a primary field and of its key. */
  private void setRelation(String type, String fieldName, String relation) {
    for (CollectionVersion version : versions.versionsOf(active(type))) {
      int place = version.indexOf(fieldName);
      if (place >= 0) {
        var fields = new ArrayList<>(version.fields());
        int key = version.indexOf(RelationSides.keyName(fieldName));
        fields.set(
            place, fields.get(place).inRelation(relation).pairable(fields.get(place).kind()));
        fields.set(key, fields.get(key).inRelation(relation));
        versions.put(version.withFields(fields, version.schema()));
      }
    }
  }

  private CollectionVersion active(String type) {
    return versions.activeByName(type).orElseThrow();
  }

  private List<Definition> active() {
    return versions.all().stream().filter(CollectionVersion::isActive).map(Definition::of).toList();
  }
}
