package io.defradb.ddl;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.graphql.sdl.SdlTypes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.NamedRelations;
import io.defradb.schema.change.TypeComparison;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.draft.NewCollections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes the types of a node equal to those of an SDL text, such as a file in version control. New
 * fields get the version IDs that {@code extend type} gives them. Use one object per transaction.
 */
public final class SchemaFile {
  private final Transaction transaction;
  private final Catalog catalog;
  private final SdlTypes types;

  /**
   * The differences between the node and the text.
   *
   * @param steps a sentence for each difference that can be applied
   * @param obstacles each difference of a type that cannot be applied, with the way to get there
   * @param added the types of the text that the node lacks
   * @param undeclared the types of the node that the text lacks
   */
  public record Differences(
      List<String> steps, List<String> obstacles, List<String> added, List<String> undeclared) {
    List<String> all() {
      return Stream.concat(steps.stream(), obstacles.stream()).toList();
    }
  }

  /** Parses the text. Throws INVALID_SCHEMA. */
  public SchemaFile(Transaction transaction, String sdl) {
    this.transaction = transaction;
    this.catalog = transaction.catalog();
    this.types = new SdlReader().readAll(sdl);
  }

  /**
   * Applies all differences, and returns them. Types that the text lacks stay. The caller discards
   * the transaction after a failure.
   *
   * @throws DefraException INVALID_SCHEMA with all obstacles, INVALID_INDEX, UNIQUE_VIOLATION
   */
  public Differences apply() {
    List<CollectionVersion> declared = declaredAlone();
    Differences found = plan(declared);
    if (!found.steps().isEmpty()) {
      catalog.atomically(() -> change(declared));
    }
    return found;
  }

  /** Returns the differences without trying them. Throws INVALID_SCHEMA with all obstacles. */
  public Differences plan() {
    return plan(declaredAlone());
  }

  private Differences plan(List<CollectionVersion> declared) {
    Differences found = compare(declared);
    requireNone(found.obstacles());
    return found;
  }

  /** Returns the types of a text that must be a whole schema. */
  private List<CollectionVersion> declaredAlone() {
    if (!types.extensions().isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "the file extends a type that it does not declare: give all files of the schema, or use `schema add`",
          "Name",
          types.extensions().getFirst().name());
    }
    return declared(type -> type);
  }

  /** Returns what still differs after {@link CollectionEditor#addOrExtend} of the text, by type. */
  public Map<String, List<String>> remaining() {
    Map<String, List<String>> remaining = new HashMap<>();
    // Such a text may declare an index or a key on a field that it does not repeat.
    for (CollectionVersion type : declared(it -> catalog.requireByName(it.name()))) {
      remaining.put(type.name(), compare(List.of(type)).all());
    }
    return remaining;
  }

  private void change(List<CollectionVersion> declared) {
    List<CollectionDraft> drafts = new ArrayList<>();
    for (int i = 0; i < declared.size(); i++) {
      CollectionVersion type = declared.get(i);
      CollectionDraft draft = types.added().get(i);
      CollectionVersion stored = catalog.activeByName(type.name()).orElse(null);
      drafts.add(stored == null ? draft : withExplicitSides(draft, type));
      if (stored != null) {
        stored.indexes().stream()
            .filter(index -> !indexes(type).contains(signature(stored, index)))
            .forEach(index -> catalog.dropIndex(catalog.requireByName(type.name()), index.name()));
        FieldProperties.change(
            catalog,
            type.name(),
            field -> TypeComparison.merge(field, type.field(field.name()).orElse(field)));
      }
    }
    var editor = new CollectionEditor();
    editor.apply(
        transaction,
        new RepeatedTypes(catalog).asExtensions(new SdlTypes(drafts, List.of(), Set.of())));
    for (CollectionVersion type : declared) {
      for (IndexDescription index : type.indexes()) {
        CollectionVersion stored = catalog.requireByName(type.name());
        if (!indexes(stored)
            .contains(signature(type, index))) { // an extension omits one that another index covers
          editor.createIndex(
              transaction,
              stored,
              new IndexRequest(
                  IndexRequest.givenName(type, index), index.fields(), index.isUnique()));
        }
      }
    }
    requireNone(compare(declared).all());
  }

  /** Marks the sides of relations as the whole text decides them, which an extension cannot see. */
  private static CollectionDraft withExplicitSides(
      CollectionDraft draft, CollectionVersion declared) {
    return draft.withFields(
        draft.fields().stream()
            .map(it ->
                new CollectionDraft.Field(
                    it.name(),
                    it.kind(),
                    it.crdt(),
                    it.relationName(),
                    it.isRelationNamed() || (it.kind().isRelation() && !it.kind().isArray()),
                    declared.field(it.name()).orElseThrow().isPrimary(),
                    it.defaultValue(),
                    it.sizeRequired(),
                    it.deprecation()))
            .toList());
  }

  /**
   * Returns the types as a new node would have them, in the order of the text.
   *
   * @param host returns the version in which the fields of indexes and keys are looked up
   */
  private List<CollectionVersion> declared(UnaryOperator<CollectionVersion> host) {
    List<CollectionVersion> made =
        NewCollections.unchecked(types.added(), Set.copyOf(undeclared()));
    var relations = new NamedRelations(made);
    List<CollectionVersion> declared = new ArrayList<>();
    for (int i = 0; i < made.size(); i++) {
      CollectionDraft draft = types.added().get(i);
      CollectionVersion fields = host.apply(made.get(i)).withIndexes(List.of());
      if (declared.stream().anyMatch(it -> it.name().equals(draft.name()))) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA, "the file declares a type twice", "Name", draft.name());
      }
      declared.add(
          relations
              .of(made.get(i))
              .withIndexes(draft.indexes().stream().map(it -> it.describe(fields, 0)).toList())
              .withIdentity(draft.identity().resolve(fields)));
    }
    return declared;
  }

  private List<String> undeclared() {
    return catalog.active().stream()
        .filter(it -> !it.isView())
        .map(CollectionVersion::name)
        .filter(name -> types.added().stream().noneMatch(it -> it.name().equals(name)))
        .toList();
  }

  private Differences compare(List<CollectionVersion> declared) {
    List<String> steps = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    List<String> added = new ArrayList<>();
    var relations = new NamedRelations(catalog.active());
    for (CollectionVersion type : declared) {
      CollectionVersion stored = catalog.activeByName(type.name()).map(relations::of).orElse(null);
      if (stored == null) {
        steps.add("Add the type " + type.name() + ".");
        added.add(type.name());
        continue;
      }
      var comparison = new TypeComparison(stored, type);
      steps.addAll(comparison.steps());
      steps.addAll(TypeComparison.indexSteps(indexes(stored), indexes(type)));
      obstacles.addAll(comparison.obstacles());
      comparison.policyObstacle().ifPresent(obstacles::add);
      List<String> key = stored.identity().key();
      if (stored.identity().isKey(type.identity().key()) && !key.equals(type.identity().key())) {
        obstacles.add(
            "the @key of "
                + type.name()
                + " must keep its order: declare it on the type, with the fields "
                + String.join(", ", key));
      }
      if (!Set.copyOf(stored.vectorEmbeddings()).equals(Set.copyOf(type.vectorEmbeddings()))) {
        obstacles.add(
            "the @embedding of "
                + type.name()
                + " differs: first set its VectorEmbeddings with `collection patch`");
      }
    }
    return new Differences(steps, obstacles, added, undeclared());
  }

  private static List<String> indexes(CollectionVersion type) {
    return type.indexes().stream().map(index -> signature(type, index)).toList();
  }

  private static String signature(CollectionVersion type, IndexDescription index) {
    String name = IndexRequest.givenName(type, index);
    return TypeComparison.signature(type, index) + (name.isEmpty() ? "" : " named " + name);
  }

  private static void requireNone(List<String> obstacles) {
    if (!obstacles.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "the file cannot be applied, so nothing was changed:\n  - "
              + String.join("\n  - ", obstacles));
    }
  }
}
