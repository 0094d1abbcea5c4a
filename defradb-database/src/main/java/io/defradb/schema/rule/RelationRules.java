package io.defradb.schema.rule;

import io.defradb.document.FieldKind;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validation rules for relations between collections in a schema: the target exists, both sides
 * match, and one side holds the foreign key.
 */
final class RelationRules {
  private RelationRules() {}

  static void pointsToKnownType(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        checkTarget(after, definition, field.name(), field.kind(), validationErrors);
      }
    }
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        Definition host = Definition.of(schema);
        checkTarget(after, host, field.name(), field.kind(), validationErrors);
      }
    }
  }

  private static void checkTarget(
      Definitions after,
      Definition host,
      String fieldName,
      @Nullable SchemaFieldKind kind,
      ValidationErrors validationErrors) {
    if (kind != null && kind.isRelation() && after.target(host, kind) == null) {
      validationErrors.add("no type found for given name", "Field", fieldName, "Kind", kind.text());
    }
  }

  /** A side without a key needs another side with one, except for embedded types. */
  static void secondaryPairsUp(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = field.kind();
        if (kind == null || !kind.isRelation() || definition.isInSchema(field.name())) {
          continue;
        }
        Definition target = after.target(definition, kind);
        if (target == null || target.version().isEmbeddedOnly() || field.relationName() == null) {
          continue;
        }
        CollectionDescription.Field other =
            Definitions.otherSide(
                target, field.relationName(), definition.version().name(), field.name());
        // If the other side has no field at all, clients expect the error twice.
        int missing = other == null ? 2 : target.isInSchema(other.name()) ? 0 : 1;
        for (int i = 0; i < missing; i++) {
          validationErrors.add(
              "relation missing field",
              "Object",
              target.version().name(),
              "RelationName",
              field.relationName());
        }
      }
    }
  }

  /**
   * A relation between two types can have only two fields; with more, a side could not be matched
   * to the other. Only new types are checked, so that stores with such relations still open.
   */
  static void sidesAreTwo(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    var reported = new HashSet<List<String>>();
    for (Definition definition : after.collections()) {
      if (before.version(definition.version().versionId()) != null) {
        continue;
      }
      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = field.kind();
        Definition target = kind == null ? null : after.target(definition, kind);
        String relation = field.relationName();
        if (target == null || relation == null || isPartOfView(definition, target)) {
          continue;
        }
        List<String> sides = new ArrayList<>(sides(after, definition, target, relation));
        int own = sides.size();
        boolean isOfItself = target.version().name().equals(definition.version().name());
        if (!isOfItself) {
          sides.addAll(sides(after, target, definition, relation));
        }
        Collections.sort(sides);
        if (sides.size() > 2 && (isOfItself || own < sides.size()) && reported.add(sides)) {
          validationErrors.add(
              "a relation has one field on each side: name each with @relation(name: \"...\") on"
                  + " both",
              "Relation",
              relation,
              "Fields",
              String.join(", ", sides));
        }
      }
    }
  }

  private static boolean isPartOfView(Definition one, Definition other) {
    return one.version().isView()
        || one.version().isEmbeddedOnly()
        || other.version().isView()
        || other.version().isEmbeddedOnly();
  }

  /** Returns the fields of {@code host} that belong to the relation and refer to {@code target}. */
  private static List<String> sides(
      Definitions after, Definition host, Definition target, String relation) {
    return host.version().fields().stream()
        .filter(it -> relation.equals(it.relationName()) && leadsTo(after, host, it, target))
        .map(it -> host.version().name() + "." + it.name())
        .toList();
  }

  private static boolean leadsTo(
      Definitions after, Definition host, CollectionDescription.Field field, Definition target) {
    Definition found = field.kind() == null ? null : after.target(host, field.kind());
    return found != null && found.version().name().equals(target.version().name());
  }

  static void onePrimarySide(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = field.kind();
        if (kind == null
            || !kind.isRelation()
            || field.relationName() == null
            || !definition.isInSchema(field.name())) {
          continue;
        }
        Definition target = after.target(definition, kind);
        CollectionDescription.Field other =
            target == null
                ? null
                : Definitions.otherSide(
                    target, field.relationName(), definition.version().name(), field.name());
        if (target != null && other != null && target.isInSchema(other.name())) {
          validationErrors.add("relation can only have a single field set as primary");
        }
      }
    }
  }

  static void keyIsId(Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (!field.kind().isRelation() || field.kind().isArray()) {
          continue;
        }
        schema
            .field(field.name() + "_id")
            .filter(key -> !key.kind().equals(new SchemaFieldKind.Scalar(FieldKind.ID)))
            .ifPresent(
                key ->
                    validationErrors.add(
                        "relational id field of invalid kind",
                        "Field",
                        key.name(),
                        "Expected",
                        FieldKind.ID.sdl(),
                        "Actual",
                        key.kind().text()));
      }
    }
  }

  static void manySideIsLocal(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (field.kind().isRelation() && field.kind().isArray()) {
          validationErrors.add(
              "secondary relation fields cannot be defined on the schema", "Name", field.name());
        }
      }
    }
  }

  static void selfIsNamedSelf(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      Definition host = Definition.of(schema);
      for (SchemaField field : schema.fields()) {
        checkSelf(after, host, field.name(), field.kind(), validationErrors);
      }
    }
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        checkSelf(after, definition, field.name(), field.kind(), validationErrors);
      }
    }
  }

  private static void checkSelf(
      Definitions after,
      Definition host,
      String fieldName,
      @Nullable SchemaFieldKind kind,
      ValidationErrors validationErrors) {
    if (kind == null || !kind.isRelation() || kind instanceof SchemaFieldKind.SelfRef) {
      return;
    }
    Definition target = after.target(host, kind);
    if (target != null && target.schema().root().equals(host.schema().root())) {
      validationErrors.add(
          "must specify 'Self' kind for self referencing relations", "Field", fieldName);
    }
  }
}
