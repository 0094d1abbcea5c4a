package io.defradb.schema;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Completes the relations of a collection version after its ID was computed: resolves the names of
 * types that were added earlier, and gives every primary side a stored key. The ID does not change.
 * It applies to new versions, and to stored or imported ones that lack these parts.
 */
public final class RelationCompletion {

  private static final SchemaFieldKind ID = new SchemaFieldKind.Scalar(FieldKind.ID);

  private final Map<String, CollectionVersion> activeByName;

  /**
   * The schema fields of the versions that lack nothing, by the lists of fields that they share.
   */
  private final Map<List<CollectionField>, List<SchemaField>> complete = new IdentityHashMap<>();

  /** Prepares the completion of many versions, most of which have the fields of another version. */
  public RelationCompletion(Map<String, CollectionVersion> activeByName) {
    this.activeByName = activeByName;
  }

  /** Completes a version like {@link #complete(CollectionVersion, Map)}. */
  @SuppressWarnings("ReferenceEquality") // an unchanged version is returned itself
  public CollectionVersion complete(CollectionVersion version) {
    if (version.schema().fields().equals(complete.get(version.fields()))) {
      return version;
    }
    CollectionVersion completed = complete(version, activeByName);
    if (completed == version && !version.isView()) {
      complete.put(version.fields(), version.schema().fields());
    }
    return completed;
  }

  /**
   * Returns the completed version, or the same object if nothing is missing. A name without an
   * active collection stays unresolved, and requests do not see that field.
   */
  public static CollectionVersion complete(
      CollectionVersion version, Map<String, CollectionVersion> activeByName) {
    var fields = new ArrayList<>(version.fields());
    var shared = new ArrayList<>(version.schema().fields());
    for (int place = 0; place < fields.size(); place++) {
      CollectionField field = fields.get(place);
      if (field.kind() instanceof SchemaFieldKind.Named named) {
        CollectionVersion target = activeByName.get(named.name());
        if (target != null && (version.isView() || !target.isView())) {
          var kind = new SchemaFieldKind.CollectionRef(target.collectionId(), named.isArray());
          fields.set(place, field.pairable(kind));
          shared.replaceAll(it ->
              it.name().equals(field.name()) ? new SchemaField(it.name(), kind, it.crdt()) : it);
        }
      }
      if (field.isPrimary() && !version.isView()) {
        storeKey(field, fields, shared);
      }
    }
    Schema schema = version.schema();
    if (fields.equals(version.fields()) && shared.equals(schema.fields())) {
      return version;
    }
    return version
        .withFields(fields, new Schema(schema.root(), schema.versionId(), schema.name(), shared))
        .withFieldNumbers(version.fieldNumbers());
  }

  /**
   * Makes the first field with the name of the relation's key the stored one. There are two such
   * fields if the type declares the key itself.
   */
  private static void storeKey(
      CollectionField relation, List<CollectionField> fields, List<SchemaField> shared) {
    String name = RelationSides.keyName(relation.name());
    boolean isFirst = true;
    for (int place = 0; place < fields.size(); place++) {
      CollectionField key = fields.get(place);
      if (key.name().equals(name) && key.kind().equals(ID)) {
        fields.set(
            place,
            new CollectionField(
                name,
                ID,
                isFirst ? CrdtType.LWW : CrdtType.NONE,
                relation.relationName(),
                false,
                isFirst,
                key.isPatched(),
                key.defaultValue(),
                0));
        isFirst = false;
      }
    }
    if (!isFirst && shared.stream().noneMatch(it -> it.name().equals(name))) {
      shared.add(new SchemaField(name, ID, CrdtType.LWW));
    }
  }
}
