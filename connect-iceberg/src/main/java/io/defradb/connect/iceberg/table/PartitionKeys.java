package io.defradb.connect.iceberg.table;

import java.util.List;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.transforms.Transform;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Computes the partitions of rows as Iceberg's specification defines them. Iceberg's Java library
 * puts a time before 1970 that ends in 999,999 microseconds into the previous hour, day, month or
 * year if it is in the first second of that period. Other readers would not find such a row.
 */
final class PartitionKeys {
  private static final List<String> PERIODS = List.of("hour", "day", "month", "year");
  private static final long MICROS_PER_SECOND = 1_000_000;

  private final Schema schema;
  private final List<PartitionField> fields;
  private final PartitionKey key;
  private final InternalRecordWrapper internal;

  PartitionKeys(Table table) {
    schema = table.schema();
    fields = table.spec().fields();
    key = new PartitionKey(table.spec(), schema);
    internal = new InternalRecordWrapper(schema.asStruct());
  }

  PartitionKey of(Record row) {
    key.partition(internal.wrap(row));
    for (int i = 0; i < fields.size(); i++) {
      PartitionField field = fields.get(i);
      if (key.get(i, Object.class) instanceof Integer value
          && value < 0
          && schema.findType(field.sourceId()) instanceof Types.TimestampType type
          && PERIODS.contains(field.transform().toString())
          && schema.accessorForField(field.sourceId()).get(internal) instanceof Long micros) {
        key.set(i, period(field, type, micros - Math.floorMod(micros, MICROS_PER_SECOND)));
      }
    }
    return key.copy();
  }

  @SuppressWarnings("unchecked") // Time transforms take microseconds.
  private static Integer period(PartitionField field, Type type, long micros) {
    return ((Transform<Long, Integer>) field.transform()).bind(type).apply(micros);
  }
}
