package io.defradb.connect.iceberg.column;

import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.event.RejectedRecordException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** Converts documents with one Connect schema to rows with one Iceberg schema. */
public final class RowMapping {
  private final GenericRecord empty;
  private final List<NestedField> required;
  private final List<Target> targets = new ArrayList<>();

  /**
   * The column of a field. Its type is null if it is missing, and its conversion if none exists.
   */
  private record Target(
      Field field,
      String column,
      @Nullable Type type,
      @Nullable UnaryOperator<Object> conversion) {}

  public RowMapping(List<Field> fields, Schema table) {
    empty = GenericRecord.create(table);
    required = table.columns().stream().filter(NestedField::isRequired).toList();
    Columns.names(fields, table)
        .forEach(
            (field, column) -> {
              Type type = table.asStruct().fieldType(column);
              targets.add(
                  new Target(
                      field,
                      column,
                      type,
                      type == null ? null : Conversions.of(field.schema(), type)));
            });
  }

  /**
   * Returns the row of a change that is not a delete.
   *
   * @throws RejectedRecordException if a value does not fit its column
   */
  public Record row(Change.Write change) {
    Struct document = Objects.requireNonNull(change.document());
    Record row = empty.copy();
    row.setField(Columns.DOC_ID, change.docId());
    row.setField(Columns.FEED, change.feed());
    row.setField(Columns.SEQ, change.seq());
    row.setField(Columns.CID, change.cid());
    for (Target target : targets) {
      Object value = document.getWithoutDefault(target.field().name());
      if (value != null) {
        row.setField(target.column(), convert(target, value));
      }
    }
    for (NestedField column : required) {
      if (row.getField(column.name()) == null) {
        throw new RejectedRecordException("the required column " + column.name() + " has no value");
      }
    }
    return row;
  }

  private static Object convert(Target target, Object value) {
    String field = "the field " + target.field().name();
    if (target.type() == null) {
      throw new RejectedRecordException(
          field + " has no column: schema evolution is off, or the field is a struct or a map");
    }
    if (target.conversion() == null) {
      throw new RejectedRecordException(
          field
              + " cannot be stored in its column of type "
              + target.type()
              + ": rename or drop the column");
    }
    try {
      return target.conversion().apply(value);
    } catch (ArithmeticException
        | DateTimeException
        | IllegalArgumentException
        | ClassCastException e) {
      // The cause is omitted, because its message quotes the value.
      throw new RejectedRecordException(
          "the value of " + field + " does not fit the type " + target.type());
    }
  }
}
