package io.defradb.iceberg;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.deletes.EqualityDeleteWriter;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.PropertyUtil;

/**
 * An Iceberg table that mirrors the documents of a DefraDB collection, and applies batches of
 * changes as upserts and deletes. Each batch creates one snapshot with a delete by DocID for every
 * changed document, which affects the rows of older snapshots, the rows of the documents that still
 * exist, and the position. Only erasures read data of the table. Not thread-safe.
 */
final class UpsertTable {
  /** The age at which the snapshots of a new table expire. Each one enlarges all later metadata. */
  private static final Duration SNAPSHOT_AGE_MAX = Duration.ofHours(1);

  private static final int METADATA_FILES_MAX = 10;
  private static final int COMMITS_PER_EXPIRY = 20;

  private final Table table;
  private final Set<String> knownVersions = new HashSet<>();
  private long commits;

  private UpsertTable(Table table) {
    this.table = table;
  }

  /** Opens the table of that name, and creates it if necessary. */
  static UpsertTable open(Catalog catalog, TableIdentifier name) {
    return new UpsertTable(
        catalog.tableExists(name)
            ? catalog.loadTable(name)
            : catalog
                .buildTable(name, Columns.OWN)
                .withPartitionSpec(PartitionSpec.unpartitioned())
                .withProperty(TableProperties.FORMAT_VERSION, "2")
                .withProperty(
                    TableProperties.MAX_SNAPSHOT_AGE_MS, Long.toString(SNAPSHOT_AGE_MAX.toMillis()))
                .create());
  }

  /** Returns the position at which to resume. */
  Position position() {
    table.refresh();
    return Position.of(table);
  }

  /**
   * Writes the files of a batch. Before {@link RowDelta#commit} they belong to no snapshot, and
   * readers and the position are unaffected. The commit fails if the table's position is no longer
   * the start of the batch.
   */
  RowDelta stage(Batch batch) throws IOException {
    evolve(batch);
    OutputFileFactory files =
        OutputFileFactory.builderFor(table, 0, 0).format(FileFormat.PARQUET).build();
    RowDelta delta = table.newRowDelta();
    boolean isFirst = table.currentSnapshot() == null;
    if (!isFirst && !batch.changes().isEmpty()) {
      Stream<String> docIds = batch.changes().stream().map(Change::docId);
      delta.addDeletes(deletes(files.newOutputFile(), Columns.DOC_ID, docIds));
    }
    if (!isFirst && !batch.end().feed().equals(batch.start().feed())) {
      Stream<String> past = Stream.of(batch.start().feed());
      delta.addDeletes(deletes(files.newOutputFile(), Columns.FEED, past));
    }
    List<Change> living = batch.changes().stream().filter(c -> c.document() != null).toList();
    if (!living.isEmpty()) {
      delta.addRows(rows(files.newOutputFile(), living));
    }
    delta.set(Position.PROPERTY, batch.end().toString());
    delta.validateWith(snapshots -> Position.of(snapshots).equals(batch.start()));
    return delta;
  }

  /**
   * Commits a batch, and bounds the table's metadata.
   *
   * @throws org.apache.iceberg.exceptions.ValidationException if another writer was first
   */
  void commit(Batch batch) throws IOException {
    var folder = new TableFolder(table);
    try (FileChannel lock = folder.lockFile()) {
      lock.lock(); // an erasure deletes the files that another writer has staged
      if (!batch.erasures().isEmpty()) { // first, because the commit moves the position past them
        ValidationException.check(position().equals(batch.start()), "the position has changed");
        folder.addErased(batch.erasures());
        new TableErasure(table, folder, batch).run();
      }
      folder.forEachErased(batch::discard);
      stage(batch).commit();
    }
    if (commits++ % COMMITS_PER_EXPIRY == 0) {
      deleteOldMetadataFiles();
      expireSnapshots();
    }
  }

  /** Makes later commits delete old metadata files, unless the table's owner has decided on it. */
  private void deleteOldMetadataFiles() {
    if (!table.properties().containsKey(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED)) {
      table
          .updateProperties()
          .set(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true")
          .set(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, Integer.toString(METADATA_FILES_MAX))
          .commit();
    }
  }

  /**
   * Expires snapshots if the table limits their age. The snapshot that was just committed stays,
   * because it has the position, even if a compaction has added snapshots since.
   */
  private void expireSnapshots() {
    if (table.properties().containsKey(TableProperties.MAX_SNAPSHOT_AGE_MS)) {
      int kept =
          PropertyUtil.propertyAsInt(table.properties(), TableProperties.MIN_SNAPSHOTS_TO_KEEP, 0);
      table.expireSnapshots().retainLast(Math.max(kept, COMMITS_PER_EXPIRY)).commit();
    }
  }

  private void evolve(Batch batch) {
    for (var version : batch.schemas().entrySet()) {
      if (knownVersions.add(version.getKey())) {
        // Commits nothing if all columns exist.
        Schema fields = Columns.of(version.getValue(), table.schema());
        table.updateSchema().unionByNameWith(fields).commit();
      }
    }
  }

  private DataFile rows(EncryptedOutputFile file, List<Change> changes) throws IOException {
    Schema schema = table.schema();
    DataWriter<Record> writer =
        Parquet.writeData(file)
            .forTable(table)
            .schema(schema)
            .createWriterFunc(GenericParquetWriter::create)
            .withSpec(table.spec())
            .build();
    Map<String, Map<String, String>> names = new HashMap<>();
    try (writer) {
      for (Change change : changes) {
        Map<String, String> own =
            names.computeIfAbsent(
                change.version(), version -> Columns.names(change.schema(), schema));
        writer.write(Rows.of(schema, own, change));
      }
    }
    return writer.toDataFile();
  }

  /** Writes the deletes of rows in older snapshots with one of these values in the column. */
  private DeleteFile deletes(EncryptedOutputFile file, String column, Stream<String> values)
      throws IOException {
    Schema schema = table.schema().select(column);
    EqualityDeleteWriter<Record> writer =
        Parquet.writeDeletes(file)
            .forTable(table)
            .rowSchema(schema)
            .createWriterFunc(GenericParquetWriter::create)
            .equalityFieldIds(schema.findField(column).fieldId())
            .withSpec(table.spec())
            .buildEqualityWriter();
    try (writer) {
      GenericRecord row = GenericRecord.create(schema);
      values.forEach(value -> writer.write(row.copy(column, value)));
    }
    return writer.toDeleteFile();
  }

  /** Returns the documents by DocID, read with Iceberg's own reader. */
  List<ObjectNode> documents(ObjectMapper json) throws IOException {
    table.refresh();
    try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
      return StreamSupport.stream(rows.spliterator(), false)
          .map(row -> Rows.document(row, json))
          .sorted(Comparator.comparing(row -> row.path(Columns.DOC_ID).asText()))
          .toList();
    }
  }
}
