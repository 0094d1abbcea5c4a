package io.defradb.schema.rule;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
        SchemaFieldKind kind = field.kind();
        if (kind != null && kind.isRelation() && after.target(definition, kind) == null) {
          validationErrors.add(
              unknownType(field.name(), kind)
                  .with("Place", definition.place(field.name()))
                  .with("Remedy", insteadOf(kind)));
        }
      }
    }
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (field.kind().isRelation()
            && after.target(Definition.of(schema), field.kind()) == null) {
          validationErrors.add(unknownType(field.name(), field.kind()));
        }
      }
    }
  }

  private static DefraException unknownType(String fieldName, SchemaFieldKind kind) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "no type found for given name",
        "Field",
        fieldName,
        "Kind",
        kind.text());
  }

  private static String insteadOf(SchemaFieldKind unknown) {
    if (unknown.equals(new SchemaFieldKind.Named(FieldKind.DECIMAL.sdl(), false))) {
      return "declare the field as String @decimal";
    }
    return unknown instanceof SchemaFieldKind.Named named && FieldKind.bySdl(named.name()) != null
        ? "there are no lists of " + named.name() + ", use [String] or JSON"
        : "add that type, or use Boolean, Int, Float, String, DateTime, Blob, JSON or ID";
  }

  /** A collection cannot link to a view, whose rows have no DocIDs. */
  static void targetIsNoView(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.collections()) {
      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = definition.kind(field.name());
        Definition target = kind == null ? null : after.target(definition, kind);
        if (target != null && target.isViewOrEmbedded() && !definition.isViewOrEmbedded()) {
          validationErrors.add(
              "a relation cannot lead to a view: relate to the collection that the view reads",
              "Place",
              definition.place(field.name()),
              "View",
              target.version().name());
        }
      }
    }
  }

  /**
   * Returns the rule that a side without a key needs another side with one, except for embedded
   * types.
   *
   * @param extended names of the targets whose fields are not yet complete
   */
  static Rule secondaryPairsUp(Set<String> extended) {
    return (after, before, validationErrors) -> {
      for (Definition definition : after.collections()) {
        for (CollectionDescription.Field field : definition.version().fields()) {
          SchemaFieldKind kind = field.kind();
          Definition target = kind == null ? null : after.target(definition, kind);
          if (target != null
              && definition.version().isActive()
              && !definition.isInSchema(field.name())
              && !target.version().isEmbeddedOnly()
              && !extended.contains(target.version().name())) {
            checkPrimarySide(after, definition, field, target, validationErrors);
          }
        }
      }
    };
  }

  private static void checkPrimarySide(
      Definitions after,
      Definition host,
      CollectionDescription.Field field,
      Definition target,
      ValidationErrors validationErrors) {
    CollectionDescription.Field other = after.otherSide(host, field, target);
    String relation = field.relationName();
    if (relation == null || (other != null && target.isInSchema(other.name()))) {
      return;
    }
    String hostName = host.version().name();
    String targetName = target.version().name();
    String remedy;
    if (host.isViewOrEmbedded()) {
      remedy = "declare the objects inside a view with an interface, not with a type";
    } else if (other == null) {
      remedy =
          "the active version of %s needs a field of the type %s in the same relation, which stores the link"
              .formatted(targetName, hostName);
    } else if (host.isList(field.name()) && target.isList(other.name())) {
      remedy = "two lists cannot store links, add a type with one relation to each side";
    } else {
      remedy = "mark the side that stores the link with @primary";
    }
    validationErrors.add(
        new DefraException(
                ErrorCode.INVALID_SCHEMA,
                "relation missing field",
                "Object",
                targetName,
                "RelationName",
                relation)
            .with("Place", host.place(field.name()))
            .with("Remedy", remedy));
  }

  /**
   * A relation between two types can have only two fields; with more, a side could not be matched
   * to the other.
   */
  static void sidesAreTwo(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    var reported = new HashSet<List<String>>();
    for (Definition definition : after.collections()) {

      for (CollectionDescription.Field field : definition.version().fields()) {
        SchemaFieldKind kind = field.kind();
        Definition target = kind == null ? null : after.target(definition, kind);
        String relation = field.relationName();
        if (target == null
            || relation == null
            || definition.isViewOrEmbedded()
            || target.isViewOrEmbedded()) {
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

  /** Returns the fields of {@code host} that belong to the relation and refer to {@code target}. */
  private static List<String> sides(
      Definitions after, Definition host, Definition target, String relation) {
    return host.version().fields().stream()
        .filter(it -> relation.equals(it.relationName()) && after.leadsTo(host, it, target))
        .map(it -> host.version().name() + "." + it.name())
        .toList();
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
            target == null ? null : after.otherSide(definition, field, target);
        if (target != null && other != null && target.isInSchema(other.name())) {
          validationErrors.add(
              "relation can only have a single field set as primary",
              "Place",
              definition.place(field.name()),
              "Remedy",
              "use @primary on one side, or name two relations with @relation(name: \"...\")");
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
            .ifPresent(key ->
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
