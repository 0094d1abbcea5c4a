package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/**
 * Remembers the feed and sequence number of recent deletes, so that an older event cannot bring a
 * row back. Each commit with deletes adds a file, which absorbs the files that are not much larger.
 * The number of files therefore grows with the logarithm of the number of deletes.
 */
final class DeletedDocuments {
  /** A delete is forgotten only if it is older than this, and not among the newest million. */
  private static final Duration KEPT = Duration.ofDays(7);

  private static final long KEPT_COUNT = 1_000_000;
  private static final String STORED = "storedMillis";

  static final Schema COLUMNS =
      TypeUtil.join(
          Columns.OWN.select(Columns.DOC_ID, Columns.FEED, Columns.SEQ),
          new Schema(Types.NestedField.required(5, STORED, Types.LongType.get())));

  private DeletedDocuments() {}

  /** Writes deletes, and returns the files of the next position. */
  static List<Position.Deleted> add(TableVersion version, List<Change.Write> deletes)
      throws IOException {
    return deletes.isEmpty()
        ? version.position().deleted()
        : version.writeList("_deleted", location -> write(version, deletes, location));
  }

  private static List<Position.Deleted> write(
      TableVersion version, List<Change.Write> deletes, String location) throws IOException {
    List<Position.Deleted> files = new ArrayList<>(version.position().deleted());
    List<Position.Deleted> absorbed = new ArrayList<>();
    long remaining = deletes.size();
    while (!files.isEmpty() && files.get(files.size() - 1).count() <= 2 * remaining) {
      absorbed.add(0, files.remove(files.size() - 1));
      remaining += absorbed.get(0).count();
    }
    long now = System.currentTimeMillis();
    long count = deletes.size();
    long seq = 0;
    var parquet = new ParquetFiles(version);

    try (FileAppender<Record> file = parquet.newList(location, COLUMNS)) {
      for (Position.Deleted earlier : absorbed) {
        try (CloseableIterable<Record> rows = parquet.list(earlier.location(), COLUMNS)) {
          for (Record row : rows) {
            if (remaining-- <= KEPT_COUNT || (Long) row.getField(STORED) > now - KEPT.toMillis()) {
              file.add(row);
              count++;
            }
          }
        }
        seq = Math.max(seq, earlier.seq());
      }
      for (Change.Write delete : deletes) {
        GenericRecord row = GenericRecord.create(COLUMNS);
        row.setField(Columns.DOC_ID, delete.docId());
        row.setField(Columns.FEED, delete.feed());
        row.setField(Columns.SEQ, delete.seq());
        row.setField(STORED, now);
        file.add(row);
        seq = Math.max(seq, delete.seq());
      }
    }
    files.add(new Position.Deleted(location, count, seq));
    return files;
  }
}
