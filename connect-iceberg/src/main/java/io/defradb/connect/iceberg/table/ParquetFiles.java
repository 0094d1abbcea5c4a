package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.nio.ByteBuffer;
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
import org.apache.iceberg.RowDelta;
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
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Reads and writes the data files, position delete files and lists of documents of a table.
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

  /** Returns some columns of a data file, in the order of its rows. */
  CloseableIterable<Record> rows(DataFile file, String... columns) {
    return read(table.io().newInputFile(file), table.schema().select(columns));
  }

  /** Returns an upper bound of the sequence numbers in a data file. */
  long greatestSeq(DataFile file) {
    ByteBuffer bound =
        file.upperBounds() == null
            ? null
            : file.upperBounds().get(table.schema().findField(Columns.SEQ).fieldId());
    return bound == null
        ? Long.MAX_VALUE
        : Conversions.<Long>fromByteBuffer(Types.LongType.get(), bound);
  }

  /** Returns the values of a string column of a data file, in the order of its rows. */
  CloseableIterable<String> column(DataFile file, String name) {
    return strings(table.io().newInputFile(file), table.schema().select(name));
  }

  /** Returns the rows of a list of erased or deleted documents. */
  CloseableIterable<Record> list(String location, Schema columns) {
    return read(table.io().newInputFile(location), columns);
  }

  CloseableIterable<String> docIds(String list) {
    return strings(table.io().newInputFile(list), Columns.OWN.select(Columns.DOC_ID));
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

  /** Deletes rows of a data file. One delete file replaces the earlier one, so readers open one. */
  void delete(FileScanTask task, BitSet rows, RowDelta delta) throws IOException {
    if (rows.isEmpty()) {
      return;
    }
    BitSet earlier = deletedPositions(task);
    rows.or(earlier);
    if (rows.equals(earlier)) {
      return;
    }
    task.deletes().stream().filter(ContentFileUtil::isFileScoped).forEach(delta::removeDeletes);
    if (rows.cardinality() == task.file().recordCount()) {
      delta.removeRows(task.file());
    } else {
      delta.addDeletes(writeDeletes(task.file(), rows));
    }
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

  /** Writes the list of all erased documents. */
  Position.Erased writeErased(Set<String> added) throws IOException {
    return version.writeList("_erased", location -> writeErased(added, location));
  }

  private Position.Erased writeErased(Set<String> added, String location) throws IOException {
    Schema schema = Columns.OWN.select(Columns.DOC_ID);
    GenericRecord row = GenericRecord.create(schema);
    Position.Erased earlier = version.position().erased();
    try (FileAppender<Record> file = newList(location, schema);
        CloseableIterable<String> known =
            earlier == null || earlier.location().isEmpty()
                ? CloseableIterable.empty()
                : docIds(earlier.location())) {
      known.forEach(docId -> file.add(row.copy(Columns.DOC_ID, docId)));
      added.forEach(docId -> file.add(row.copy(Columns.DOC_ID, docId)));
    }
    return new Position.Erased(location, version.position().erasedCount() + added.size());
  }

  FileAppender<Record> newList(String location, Schema columns) throws IOException {
    return Parquet.write(table.io().newOutputFile(location))
        .schema(columns)
        .set(TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES, ROW_GROUP_BYTES)
        .createWriterFunc(GenericParquetWriter::create)
        .build();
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
    String location = version.newDataLocation(suffix);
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
