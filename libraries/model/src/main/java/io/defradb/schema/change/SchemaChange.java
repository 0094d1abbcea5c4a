package io.defradb.schema.change;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.SchemaIds;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates and validates the new collection versions that result from a schema patch, such as adding
 * a field. Safe for use by many threads.
 *
 * <p>All active schemas are hashed again. A schema becomes a new version if its fields differ, and
 * whenever it has a relation. The version ID is part of every block, so this must not change. Views
 * get no new versions.
 */
public final class SchemaChange {
  private static final SchemaFieldKind ID = new SchemaFieldKind.Scalar(FieldKind.ID);

  private final SchemaValidator rules;

  public SchemaChange(SchemaValidator rules) {
    this.rules = rules;
  }

  /**
   * Returns the new versions for changed schemas.
   *
   * @param all all versions, active and inactive
   * @param proposed all active schemas, changed or not
   * @param migrationJson a lens for the types that get new stored fields; null for none
   * @param isMadeActive whether the new versions replace the active ones
   * @return the versions to store
   * @throws DefraException INVALID_SCHEMA
   */
  public List<CollectionVersion> apply(
      List<CollectionVersion> all,
      List<Schema> proposed,
      @Nullable String migrationJson,
      boolean isMadeActive) {
    List<CollectionVersion> active = all.stream().filter(CollectionVersion::isActive).toList();
    Map<String, Schema> existing = new TreeMap<>();
    active.forEach(version -> existing.put(version.schema().name(), version.schema()));

    var versions = new VersionSet(all);
    requireUnchangedViews(active, proposed);
    var lists = new ProposedLists(proposed);
    boolean isLensUsed = false;
    for (Schema schema : identified(existing, lists.schemasWithoutLists())) {
      if (schema.name().isEmpty()) {
        throw new DefraException(ErrorCode.INVALID_SCHEMA, "schema name can't be empty");
      }
      Schema previous = existing.get(schema.name());
      if (previous != null && isSame(schema, previous)) {
        continue;
      }
      CollectionVersion from =
          previous == null ? null : versions.find(previous.versionId()).orElse(null);
      if (from == null) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "adding schema via patch is not supported",
            "Name",
            schema.name());
      }
      if (from.isView()) {
        continue;
      }
      String lensJson = schema.addsFieldsTo(from.schema()) ? migrationJson : null;
      isLensUsed |= lensJson != null;
      CollectionVersion to = next(from, schema, lensJson);
      if (!schema.fields().equals(from.schema().fields())) {
        checkAddedFields(from, to, versions);
        check(to, active);
      }
      if (!schema.root().equals(from.collectionId())) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "collection ID cannot be mutated",
            "CollectionVersionID",
            from.versionId());
      }
      CollectionVersion known = versions.find(to.versionId()).orElse(null);
      if (known != null && lensJson == null) {
        to = withLens(to, known.transformJson());
      }
      if (known == null || !isUpToDate(known, to)) {
        versions.put(to);
      }
      if (isMadeActive) {
        versions.activate(to.versionId());
      }
    }
    requireNoneRemoved(existing.keySet(), proposed);
    lists.addTo(new AddedRelations(versions), rules);
    if (migrationJson != null && !isLensUsed && !versions.changes().isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "the patch adds no stored field, so its lens applies to no type: leave the lens out,"
              + " and set it between two versions with lens set");
    }
    return versions.changes();
  }

  private static void requireUnchangedViews(List<CollectionVersion> active, List<Schema> proposed) {
    for (CollectionVersion version : active) {
      if (version.isView() && !proposed.contains(version.schema())) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "a view cannot be patched: drop it and add it again",
            "View",
            version.name());
      }
    }
  }

  private static void requireNoneRemoved(Set<String> names, List<Schema> proposed) {
    var removed = new TreeSet<>(names);
    proposed.forEach(schema -> removed.remove(schema.name()));
    if (!removed.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "a patch cannot remove a type: drop the collection",
          "Name",
          removed.first());
    }
  }

  private static void checkAddedFields(
      CollectionVersion from, CollectionVersion to, VersionSet versions) {
    to.schema().fields().stream()
        .filter(field -> from.schema().field(field.name()).isEmpty())
        .forEach(field -> requireNewName(from, field.name()));
    versions.requireSameKinds(to, to.fields().subList(from.fields().size(), to.fields().size()));
  }

  /** Rejects the name of an existing field, which can be a secondary side outside of the schema. */
  public static void requireNewName(CollectionVersion collection, String fieldName) {
    if (collection.indexOf(fieldName) >= 0) {
      throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "duplicate field",
              "Name",
              fieldName,
              "Collection",
              collection.name())
          .with("Remedy", "the field already exists, leave it out or choose another name");
    }
  }

  /**
   * Returns whether a version that the same patch made before is equal to the new one. Indexes and
   * secondary sides may have been added to its source since then.
   */
  private static boolean isUpToDate(CollectionVersion known, CollectionVersion to) {
    return known.withFieldNumbers(List.of()).equals(to);
  }

  /** Returns the version with a lens that was set before the version existed. */
  private static CollectionVersion withLens(CollectionVersion version, @Nullable String lensJson) {
    if (lensJson == null
        || !(version.sources().getFirst() instanceof CollectionVersion.Source.Collection source)) {
      return version;
    }
    return version.withSources(List.of(source.withTransform(lensJson)));
  }

  /** Completes the schemas and derives their IDs. The last one of several with a name wins. */
  private static Collection<Schema> identified(
      Map<String, Schema> existing, List<Schema> proposed) {
    List<Schema> completed =
        proposed.stream().map(schema -> completed(schema, existing.get(schema.name()))).toList();
    Map<String, Schema> byName = new LinkedHashMap<>();
    SchemaIds.assign(completed).forEach(schema -> byName.put(schema.name(), schema));
    return byName.values();
  }

  /** Gives new fields a merge rule, and new relations a key, which has no merge rule. */
  private static Schema completed(Schema schema, @Nullable Schema previous) {
    var fields = new ArrayList<SchemaField>();
    for (SchemaField field : schema.fields()) {
      boolean isNew = previous == null || previous.field(field.name()).isEmpty();
      fields.add(
          isNew && field.crdt() == CrdtType.NONE
              ? new SchemaField(field.name(), field.kind(), CrdtType.LWW)
              : field);
    }
    for (SchemaField field : schema.fields()) {
      String key = field.name() + "_id";
      if (field.kind().isRelation()
          && !field.kind().isArray()
          && fields.stream().noneMatch(known -> known.name().equals(key))) {
        fields.add(new SchemaField(key, ID, CrdtType.NONE));
      }
    }
    return new Schema(schema.root(), schema.versionId(), schema.name(), fields);
  }

  private static boolean isSame(Schema schema, Schema previous) {
    return schema.root().equals(previous.root())
        && schema.fields().equals(previous.fields())
        && schema.fields().stream().noneMatch(field -> field.kind().isRelation());
  }

  private void check(CollectionVersion to, List<CollectionVersion> active) {
    List<Definition> before = active.stream().map(Definition::of).toList();
    var after = new ArrayList<Definition>();
    after.add(Definition.of(to));
    for (CollectionVersion version : active) {
      if (!version.name().equals(to.name())) {
        after.add(Definition.of(version));
      }
    }
    rules.checkSchemaPatch(after, before);
  }

  private static CollectionVersion next(
      CollectionVersion from, Schema schema, @Nullable String migrationJson) {
    if (schema.root().equals(from.collectionId())
        && schema.fields().equals(from.schema().fields())) {
      return from.repeatedAs(schema.versionId());
    }
    var fields = new ArrayList<>(from.fields());
    for (SchemaField field : schema.fields()) {
      if (from.field(field.name()).isEmpty()) {
        fields.add(added(field));
      }
    }
    return from.next(fields, schema, migrationJson);
  }

  private static CollectionField added(SchemaField field) {
    // The schema has NONE for a relation key, because that is hashed; values are written as LWW.
    CrdtType crdt = field.crdt() == CrdtType.NONE ? CrdtType.LWW : field.crdt();
    return new CollectionField(
        field.name(), field.kind(), crdt, null, field.kind().isRelation(), true, true, null, 0);
  }
}
