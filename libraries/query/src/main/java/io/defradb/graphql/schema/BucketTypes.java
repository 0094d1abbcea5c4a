package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.input;
import static io.defradb.graphql.schema.TypeBuilders.named;

import io.defradb.document.FieldKind;
import io.defradb.request.TimeBucket;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.TreeMap;

/** Defines the argument {@code bucket}, which the lists of types with a DateTime field have. */
final class BucketTypes {
  private static final String BUCKET = "DateTime__Bucket";
  private static final String UNIT = "DateTime__BucketUnit";

  private BucketTypes() {}

  static boolean applyTo(CollectionVersion collection) {
    var time = new SchemaFieldKind.Scalar(FieldKind.DATE_TIME);
    return collection.fields().stream().anyMatch(field -> field.kind().equals(time));
  }

  static TypeDef.Input argument() {
    return input("bucket", "Groups the DateTime fields of groupBy by periods.", named(BUCKET));
  }

  static List<TypeDef> types() {
    var units = new TreeMap<String, String>();
    for (TimeBucket.Unit unit : TimeBucket.Unit.values()) {
      units.put(unit.name(), "");
    }
    return List.of(
        new TypeDef.EnumType(UNIT, "A unit of the calendar. Weeks begin on Monday.", units),
        TypeBuilders.inputObject(
            BUCKET,
            "Periods of time. A group has the start of its period.",
            input("unit", "", named(UNIT).required()),
            input("size", "The number of units in a period; 1 by default.", named("Int")),
            input(
                "timeZone",
                "A name such as Europe/Berlin, or an offset; UTC by default.",
                named("String"))));
  }
}
