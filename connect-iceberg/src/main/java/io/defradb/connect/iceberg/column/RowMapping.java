package io.defradb.connect.iceberg.column;

import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.event.RejectedRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** Converts documents with one Connect schema to rows of one version of a table. */
public final class RowMapping {
  private final GenericRecord empty;
  private final List<NestedField> required;
  private final List<Target> targets = new ArrayList<>();

  private record Target(String field, String column, FieldMapping mapping) {}

  public RowMapping(Schema document, Table table) {
    empty = GenericRecord.create(table.schema());
    required = table.schema().columns().stream().filter(NestedField::isRequired).toList();
    Columns.names(document.fields(), table.schema())
        .forEach((field, column) ->
            targets.add(
                new Target(field.name(), column, FieldMapping.of(document, field, table, column))));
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
      Object value = document.getWithoutDefault(target.field());
      if (value != null) {
        row.setField(target.column(), target.mapping().convert(value, change.docId()));
      }
    }
    for (NestedField column : required) {
      if (row.getField(column.name()) == null) {
        throw new RejectedRecordException(
            change.docId(),
            "the required column "
                + column.name()
                + " has no value. Make the column optional, and restart the task");
      }
    }
    return row;
  }
}
