package io.defradb.connect.iceberg.column;

import io.defradb.connect.iceberg.event.RejectedRecordException;
import java.time.DateTimeException;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Converts the values of one field for its column, or says why it cannot and what helps. */
sealed interface FieldMapping {

  /**
   * Returns the column's value for a value that is not null.
   *
   * @throws RejectedRecordException if the column cannot store it
   */
  Object convert(Object value, String docId);

  static FieldMapping of(Schema document, Field field, Table table, String columnName) {
    Type own = Columns.typeOf(field);
    if (own == null) {
      return new Impossible(
          field,
          "has no column, because it is a struct or a map. Exclude it in the source connector");
    }
    NestedField column = table.schema().asStruct().field(columnName);
    if (column == null) {
      return new Impossible(
          field,
          ("has no column. Add the column %s of type %s, or set"
                  + " iceberg.tables.evolve-schema-enabled=true, and restart the task")
              .formatted(columnName, own));
    }
    UnaryOperator<Object> conversion = Conversions.of(field.schema(), column.type());
    if (conversion == null) {
      return new Impossible(
          field,
          "arrives as %s, but its column has the type %s. %s"
              .formatted(own, column.type(), replacement(column)));
    }
    Encoding stored = StoredEncodings.of(table, column);
    Encoding sent = Encoding.of(document, field, column.type());
    if (stored != null && !stored.agreesWith(sent)) {
      return new Impossible(
          field,
          ("arrives in the encoding \"%s\", but its column has the encoding \"%s\": a type, a mask"
                  + " or another setting of the source has changed. %s")
              .formatted(sent.name(), stored.name(), replacement(column)));
    }
    return new Possible(field, own, column, conversion);
  }

  private static String replacement(NestedField column) {
    return ("If the source keeps sending this form, rename or drop the column %s, and restart the"
            + " task. The new column is null in all rows until the source sends a new snapshot, so"
            + " then send it the signal execute-snapshot, or start it once with snapshot.mode=always."
            + " Rename the column if the node has evicted documents, because no snapshot has"
            + " their values")
        .formatted(column.name());
  }

  private static RejectedRecordException rejection(Field field, String docId, String problem) {
    return new RejectedRecordException(docId, "the field " + field.name() + " " + problem);
  }

  /** The column can store no value of the field. */
  record Impossible(Field field, String problem) implements FieldMapping {
    @Override
    public Object convert(Object value, String docId) {
      throw rejection(field, docId, problem);
    }
  }

  /**
   * The column stores the values of the field that are in its range.
   *
   * @param own the type that a new column would have
   */
  record Possible(Field field, Type own, NestedField column, UnaryOperator<Object> conversion)
      implements FieldMapping {
    @Override
    public Object convert(Object value, String docId) {
      Object converted = tryConversion(conversion, value);
      if (converted != null) {
        return converted;
      }
      boolean fitsNewColumn = tryConversion(Conversions.of(field.schema(), own), value) != null;
      throw rejection(
          field,
          docId,
          "has a value that does not fit the type %s. %s"
              .formatted(
                  column.type(),
                  fitsNewColumn
                      ? "It needs " + own + ". " + replacement(column)
                      : "Correct the document"));
    }

    private static @Nullable Object tryConversion(
        @Nullable UnaryOperator<Object> conversion, Object value) {
      try {
        return conversion == null ? null : conversion.apply(value);
      } catch (ArithmeticException
          | DateTimeException
          | IllegalArgumentException
          | ClassCastException e) {
        return null; // The exception is not passed on, because its message quotes the value.
      }
    }
  }
}
