package io.defradb.graphql.view;

import io.defradb.db.Catalog;
import io.defradb.document.FieldKind;
import io.defradb.query.plan.FieldResolver;
import io.defradb.request.Aggregate;
import io.defradb.request.CommitSelect;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the fields that a view declares with those that its query returns, at every level.
 *
 * @param errors receives a message for each field that would be null or have another kind
 */
record ViewFields(Catalog catalog, Consumer<String> errors) {

  /**
   * Checks the fields of a view or of a type inside it.
   *
   * @param path the view's name, followed by the fields that lead to {@code type}
   */
  void check(String path, CollectionVersion type, Select select) {
    CollectionVersion source = catalog.requireByName(select.collection());
    for (CollectionField field : type.fields()) {
      boolean isKey = field.relationName() != null && !field.kind().isRelation();
      if (isKey || field.name().equals(FieldResolver.DOC_ID)) {
        continue; // The node has added this field.
      }
      String place = path + "." + field.name();
      Selection selection =
          select.selections().stream()
              .filter(it -> it.responseName().equals(field.name()))
              .findFirst()
              .orElse(null);
      if (selection == null) {
        errors.accept(
            "the query of a view does not return this field: select it, give a selected field this"
                + " alias, or remove it. Place: "
                + place
                + ", Selected: "
                + select.selections().stream().map(Selection::responseName).toList());
      } else {
        check(place, type, field, source, selection, select.selections());
      }
    }
  }

  private void check(
      String place,
      CollectionVersion type,
      CollectionField field,
      CollectionVersion source,
      Selection selection,
      List<Selection> siblings) {
    SchemaFieldKind declared = field.kind();
    if (declared.equals(new SchemaFieldKind.Scalar(FieldKind.JSON))) {
      return;
    }
    CollectionVersion inner = target(type, field).orElse(null);
    String shown =
        inner == null
            ? declared.text()
            : new SchemaFieldKind.Named(inner.name(), declared.isArray()).text();
    if (selection instanceof Select || selection instanceof CommitSelect) {
      boolean isList =
          !(selection instanceof Select select)
              || source.field(select.name()).map(it -> it.kind().isArray()).orElse(true);
      if (inner == null || declared.isArray() != isList) {
        mismatch(place, shown, isList ? "a list of objects" : "an object");
      } else if (selection instanceof Select select) {
        check(place, inner, select);
      }
      return;
    }
    FieldKind returned = kind(source, selection, siblings);
    if (!(declared instanceof SchemaFieldKind.Scalar scalar && fits(returned, scalar.kind()))) {
      mismatch(place, shown, returned.sdl());
    }
  }

  private void mismatch(String place, String declared, String returned) {
    errors.accept(
        "the query of a view returns this field with another kind: declare that kind. Place: %s, Declared: %s, Returned: %s"
            .formatted(place, declared, returned));
  }

  /** Returns whether every value of one kind is also a value of the declared one. */
  private static boolean fits(FieldKind returned, FieldKind declared) {
    FieldKind element = returned.element();
    FieldKind declaredElement = declared.element();
    if (element != null && declaredElement != null) {
      return fits(element, declaredElement)
          && (declared.hasNillableElements() || !returned.hasNillableElements());
    }
    return switch (declared) {
      case FLOAT64, FLOAT32 -> returned == FieldKind.INT || isFloat(returned);
      case STRING ->
          EnumSet.of(
                  FieldKind.STRING,
                  FieldKind.ID,
                  FieldKind.DATE_TIME,
                  FieldKind.BLOB,
                  FieldKind.DECIMAL)
              .contains(returned);
      case ID -> returned == FieldKind.ID || returned == FieldKind.STRING;
      default -> returned == declared;
    };
  }

  private static boolean isFloat(@Nullable FieldKind kind) {
    return kind == FieldKind.FLOAT64 || kind == FieldKind.FLOAT32;
  }

  private FieldKind kind(CollectionVersion source, Selection selection, List<Selection> siblings) {
    return switch (selection) {
      // Only _deleted is no field.
      case Selection.Field field -> kind(source, field.name()).orElse(FieldKind.BOOLEAN);
      case Aggregate aggregate -> {
        FieldKind input = inputKind(source, aggregate, siblings);
        if (input == FieldKind.DATE_TIME || input == FieldKind.DECIMAL) {
          yield input;
        }
        boolean isFraction =
            switch (aggregate.function()) {
              case "_count" -> false;
              case "_avg" -> true;
              default -> aggregate.targets().stream().anyMatch(it -> hasFloats(source, it));
            };
        yield isFraction ? FieldKind.FLOAT64 : FieldKind.INT;
      }
      case Similarity _ -> FieldKind.FLOAT64;
      default -> FieldKind.STRING;
    };
  }

  /**
   * Returns the kind of the first target's field. The planner mixes no times or decimals with
   * others.
   */
  private @Nullable FieldKind inputKind(
      CollectionVersion source, Aggregate aggregate, List<Selection> siblings) {
    Aggregate.Target target = aggregate.targets().getFirst();
    String field = target.field();
    CollectionVersion rows = rows(source, target);
    for (Selection sibling : siblings) {
      if (sibling instanceof Select select && select.name().equals(target.host())) {
        for (Selection selection : select.selections()) {
          if (selection instanceof Aggregate inner && inner.function().equals(field)) {
            return inputKind(rows, inner, select.selections());
          }
        }
      }
    }
    return field == null ? null : kind(rows, field).orElse(null);
  }

  private boolean hasFloats(CollectionVersion source, Aggregate.Target target) {
    String field = target.field();
    if (field == null) {
      return isFloat(kind(source, target.host()).map(FieldKind::element).orElse(null));
    }
    return field.equals("_avg") || isFloat(kind(rows(source, target), field).orElse(null));
  }

  private CollectionVersion rows(CollectionVersion source, Aggregate.Target target) {
    // The members of a group are documents of the source itself.
    return source.field(target.host()).flatMap(it -> target(source, it)).orElse(source);
  }

  private static Optional<FieldKind> kind(CollectionVersion collection, String fieldName) {
    return collection
        .field(fieldName)
        .map(it -> it.kind() instanceof SchemaFieldKind.Scalar ? collection.valueKind(it) : null);
  }

  private Optional<CollectionVersion> target(CollectionVersion host, CollectionField field) {
    return field.kind().target(host.collectionId()).flatMap(catalog::activeById);
  }
}
