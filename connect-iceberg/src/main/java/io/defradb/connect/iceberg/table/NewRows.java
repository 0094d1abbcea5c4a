package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.RowMapping;
import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.DataWriter;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a batch, one file per partition of the table and one file at a time. A commit
 * that is planned again reuses the files if they are still valid.
 */
final class NewRows {
  private @Nullable Content written;
  private List<DataFile> files = List.of();

  private record Content(long epoch, int schemaId, int specId, List<Change.Write> changes) {}

  List<DataFile> write(TableVersion version, Collection<Change.Write> changes) throws IOException {
    Table table = version.table();
    var content =
        new Content(
            version.position().epoch(),
            table.schema().schemaId(),
            table.spec().specId(),
            changes.stream().filter(change -> change.document() != null).toList());
    if (!content.equals(written)) {
      List<DataFile> created = new ArrayList<>();
      for (Map.Entry<PartitionKey, List<Record>> partition :
          rows(table, content.changes()).entrySet()) {
        DataWriter<Record> writer =
            new ParquetFiles(version).newDataWriter(table.spec(), partition.getKey());
        try (writer) {
          partition.getValue().forEach(writer::write);
        }
        created.add(writer.toDataFile());
      }
      files = created;
      written = content;
    }
    return files;
  }

  private static Map<PartitionKey, List<Record>> rows(Table table, List<Change.Write> changes) {
    Map<Schema, RowMapping> mappings = new HashMap<>();
    Map<PartitionKey, List<Record>> partitions = new LinkedHashMap<>();
    var keys = new PartitionKeys(table);
    for (Change.Write change : changes) {
      Schema fields = Objects.requireNonNull(change.document()).schema();
      Record row =
          mappings.computeIfAbsent(fields, schema -> new RowMapping(schema, table)).row(change);
      partitions.computeIfAbsent(keys.of(row), partition -> new ArrayList<>()).add(row);
    }
    return partitions;
  }
}
