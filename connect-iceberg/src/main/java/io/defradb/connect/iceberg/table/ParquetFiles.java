package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.data.GenericFileWriterFactory;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.parquet.Parquet;

/**
 * Reads and writes the data files, position delete files and lists of erased documents of a table.
 * Locations contain no partition values, which would outlive an erasure as names of folders.
 */
final class ParquetFiles {
  /** A writer and a reader each hold one row group in memory. */
  private static final String ROW_GROUP_BYTES = Integer.toString(16 << 20);

  private final TableVersion version;
  private final Table table;

  ParquetFiles(TableVersion version) {
    this.version = version;
    this.table = version.table();
  }

  CloseableIterable<Record> rows(DataFile file) {
    return read(table.io().newInputFile(file), table.schema());
  }

  /** Returns the values of a string column of a data file, in the order of its rows. */
  CloseableIterable<String> column(DataFile file, String name) {
    return strings(table.io().newInputFile(file), table.schema().select(name));
  }

  CloseableIterable<String> docIds(Position.Erased erased) {
    return strings(table.io().newInputFile(erased.location()), Columns.OWN.select(Columns.DOC_ID));
  }

  /** Returns the positions of a data file that position delete files remove. */
  BitSet deletedPositions(FileScanTask task) {
    List<DeleteFile> deletes =
        task.deletes().stream()
            .filter(file -> file.content() == FileContent.POSITION_DELETES)
            .toList();
    var positions = new BitSet();
    if (!deletes.isEmpty()) {
      new BaseDeleteLoader(table.io()::newInputFile)
          .loadPositionDeletes(deletes, task.file().location())
          .forEach(position -> positions.set(Math.toIntExact(position)));
    }
    return positions;
  }

  DataWriter<Record> newDataWriter(PartitionSpec spec, StructLike partition) {
    return writers()
        .newDataWriter(newFile(".parquet"), spec, spec.isUnpartitioned() ? null : partition);
  }

  /** Writes a delete file that applies to one data file only. */
  DeleteFile writeDeletes(DataFile target, BitSet positions) throws IOException {
    PartitionSpec spec = Objects.requireNonNull(table.specs().get(target.specId()));
    PositionDeleteWriter<Record> writer =
        writers()
            .newPositionDeleteWriter(
                newFile("-deletes.parquet"),
                spec,
                spec.isUnpartitioned() ? null : target.partition());
    try (writer) {
      PositionDelete<Record> delete = PositionDelete.create();
      positions.stream().forEach(position -> writer.write(delete.set(target.location(), position)));
    }
    return writer.toDeleteFile();
  }

  /**
   * Writes the list of all erased documents. Its folder begins with an underscore, so that the
   * orphan removal of other programs ignores it.
   */
  Position.Erased writeErased(Set<String> added) throws IOException {
    String location = version.newDataLocation("_erased/", ".parquet");
    Schema schema = Columns.OWN.select(Columns.DOC_ID);
    GenericRecord row = GenericRecord.create(schema);
    Position.Erased earlier = version.position().erased();
    try (FileAppender<Record> file =
            Parquet.write(table.io().newOutputFile(location))
                .schema(schema)
                .set(TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES, ROW_GROUP_BYTES)
                .createWriterFunc(GenericParquetWriter::create)
                .build();
        CloseableIterable<String> known =
            earlier == null ? CloseableIterable.empty() : docIds(earlier)) {
      known.forEach(docId -> file.add(row.copy(Columns.DOC_ID, docId)));
      added.forEach(docId -> file.add(row.copy(Columns.DOC_ID, docId)));
    }
    return new Position.Erased(location, version.position().erasedCount() + added.size());
  }

  private GenericFileWriterFactory writers() {
    Map<String, String> defaults = new HashMap<>();
    defaults.put(TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES, ROW_GROUP_BYTES);
    defaults.keySet().removeAll(table.properties().keySet());
    return new GenericFileWriterFactory.Builder(table)
        .dataFileFormat(FileFormat.PARQUET)
        .deleteFileFormat(FileFormat.PARQUET)
        .writerProperties(defaults)
        .build();
  }

  private EncryptedOutputFile newFile(String suffix) {
    String location = version.newDataLocation("", suffix);
    return table.encryption().encrypt(table.io().newOutputFile(location));
  }

  private static CloseableIterable<String> strings(InputFile file, Schema column) {
    return CloseableIterable.transform(read(file, column), row -> String.valueOf(row.get(0)));
  }

  private static CloseableIterable<Record> read(InputFile file, Schema columns) {
    return Parquet.read(file)
        .project(columns)
        .createReaderFunc(type -> GenericParquetReaders.buildReader(columns, type))
        .build();
  }
}
