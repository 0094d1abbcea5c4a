package io.defradb.schema.rule;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import java.util.HashSet;
import java.util.regex.Pattern;

/**
 * Validation rules for the fields of a collection's schema: their names, data types and CRDT types.
 */
public final class FieldRules {
  private static final Pattern NAME = Pattern.compile("[_a-zA-Z][_a-zA-Z0-9]*");

  private FieldRules() {}

  static void schemaHasName(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      if (schema.name().isEmpty()) {
        validationErrors.add("schema name can't be empty");
      }
    }
  }

  static void crdtIsSupported(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (field.crdt() == CrdtType.OBJECT || field.crdt() == CrdtType.COMPOSITE) {
          validationErrors.add(
              "CRDT type not supported", "Name", field.name(), "CRDTType", field.crdt().sdl());
        }
      }
    }
  }

  static void crdtFitsKind(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (!canHold(field.crdt(), field.kind())) {
          validationErrors.add(mismatch(field.crdt(), field.kind()));
        }
      }
    }
  }

  /** Returns whether a field of this kind can have this merge rule. Counters need a number. */
  public static boolean canHold(CrdtType crdt, SchemaFieldKind kind) {
    if (!crdt.isCounter()) {
      return true;
    }
    return kind instanceof SchemaFieldKind.Scalar scalar
        && (scalar.kind() == FieldKind.INT
            || scalar.kind() == FieldKind.FLOAT64
            || scalar.kind() == FieldKind.FLOAT32);
  }

  /** Returns the error message for a merge rule that does not fit the kind. */
  public static String mismatch(CrdtType crdt, SchemaFieldKind kind) {
    return "CRDT type " + crdt.sdl() + " can't be assigned to field kind " + kind.text();
  }

  static void namesDiffer(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      var names = new HashSet<String>();
      for (SchemaField field : schema.fields()) {
        if (!names.add(field.name())) {
          validationErrors.add("duplicate field", "Name", field.name());
        }
      }
    }
  }

  /**
   * Every field can become a field of a GraphQL type. This is checked after all other rules, as in
   * the Go node.
   */
  static void canBecomeType(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Schema schema : after.schemas()) {
      for (SchemaField field : schema.fields()) {
        if (field.kind() instanceof SchemaFieldKind.Unknown) {
          validationErrors.add("no type found for given name", "Type", field.kind().text());
        } else {
          checkName(field.name(), validationErrors);
        }
      }
    }
    for (Definition definition : after.collections()) {
      definition.version().fields().stream()
          .filter(field -> !definition.isInSchema(field.name()))
          .forEach(field -> checkName(field.name(), validationErrors));
    }
  }

  private static void checkName(String name, ValidationErrors validationErrors) {
    if (!NAME.matcher(name).matches()) {
      validationErrors.add(
          "Names must match /^[_a-zA-Z][_a-zA-Z0-9]*$/ but \"" + name + "\" does not.");
    }
  }
}
