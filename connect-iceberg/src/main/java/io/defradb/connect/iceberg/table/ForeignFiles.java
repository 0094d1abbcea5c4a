package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.InternalData;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unused files of other programs in a table's folder. They are never deleted, because their
 * programs may be about to commit them. A file counts as free of erased documents only if its
 * content proves that.
 */
final class ForeignFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignFiles.class);
  private static final int DOC_IDS_IN_HEAP_MAX = 200_000;

  /** Matches table metadata, checksums, and the sketches of ANALYZE, which have only hashes. */
  private static final Pattern WITHOUT_VALUES =
      Pattern.compile(".*(\\.metadata\\.json(\\.gz)?|version-hint\\.te(xt|mp)|\\.crc|\\.stats)");

  /** Selects the location in an entry of a manifest, and in an entry of a manifest list. */
  private static final Schema ENTRY =
      new Schema(
          NestedField.optional(2, "data_file", Types.StructType.of(DataFile.FILE_PATH)),
          ManifestFile.PATH.asOptional());

  private final TableVersion version;
  private final Table table;
  private final Set<String> usedNames;
  private final List<String> locations;
  private final Map<String, String> locationsByName = new HashMap<>();
  private final Map<String, Boolean> verdicts = new HashMap<>();

  /** Reads a file, and returns whether it is free of erased documents. */
  private interface Proof {
    boolean holds() throws IOException;
  }

  ForeignFiles(TableVersion version, Set<String> usedNames, List<String> locations) {
    this.version = version;
    this.table = version.table();
    this.usedNames = usedNames;
    this.locations = locations;
    locations.forEach(location -> locationsByName.put(OrphanRemoval.name(location), location));
  }

  /** Returns the locations of the files that may have values of erased documents. */
  List<String> withErasedValues() {
    return locations.stream()
        .filter(location -> !isClean(location) && table.io().newInputFile(location).exists())
        .sorted()
        .toList();
  }

  private boolean isClean(String location) {
    Boolean known = verdicts.putIfAbsent(location, false); // This also ends cycles of references.
    if (known != null) {
      return known;
    }
    boolean isClean =
        location.endsWith(".avro")
            ? proves(location, () -> hasCleanEntries(location))
            : WITHOUT_VALUES.matcher(location).matches()
                || proves(location, () -> lacksErasedRows(location))
                || proves(location, () -> deletesFromCleanFiles(location));
    verdicts.put(location, isClean);
    return isClean;
  }

  private static boolean proves(String location, Proof proof) {
    try {
      return proof.holds();
    } catch (IOException | RuntimeException e) {
      LOG.debug("Reading {} failed with {}", location, e.getClass().getName());
      return false;
    }
  }

  private boolean lacksErasedRows(String location) throws IOException {
    try (CloseableIterable<String> docIds =
        column(location, table.schema().findField(Columns.DOC_ID))) {
      Iterator<String> rest = docIds.iterator();
      while (rest.hasNext()) {
        Set<String> some = new HashSet<>();
        while (rest.hasNext() && some.size() < DOC_IDS_IN_HEAP_MAX) {
          some.add(rest.next());
        }
        if (hasErased(some)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean hasErased(Set<String> docIds) throws IOException {
    Position.Erased list = Objects.requireNonNull(version.position().erased());
    if (list.location().isEmpty()) {
      return true; // Another program has deleted the list.
    }
    try (CloseableIterable<String> erased = new ParquetFiles(version).docIds(list.location())) {
      for (String docId : erased) {
        if (docIds.contains(docId)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Checks position deletes, whose locations of data files can contain partition values. */
  private boolean deletesFromCleanFiles(String location) throws IOException {
    try (CloseableIterable<String> targets = column(location, MetadataColumns.DELETE_FILE_PATH)) {
      boolean isPartitioned = isPartitioned();
      for (String target : targets) {
        if (isPartitioned && !isUsedOrClean(target)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Checks a manifest, which has bounds of columns, or its list, which has those of partitions. */
  private boolean hasCleanEntries(String location) throws IOException {
    try (CloseableIterable<StructLike> entries =
        InternalData.read(FileFormat.AVRO, table.io().newInputFile(location))
            .project(ENTRY)
            .build()) {
      for (StructLike entry : entries) {
        StructLike file = entry.get(0, StructLike.class);
        Object manifest = entry.get(1, Object.class);
        boolean isClean =
            file != null
                ? isUsedOrClean(file.get(0, Object.class).toString())
                : manifest != null && (!isPartitioned() || isUsedOrClean(manifest.toString()));
        if (!isClean) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns false also for a file that no longer exists, because its rows are unknown. */
  private boolean isUsedOrClean(String reference) {
    String name = OrphanRemoval.name(reference);
    String location = locationsByName.get(name);
    return usedNames.contains(name) || (location != null && isClean(location));
  }

  private boolean isPartitioned() {
    return table.specs().values().stream().anyMatch(PartitionSpec::isPartitioned);
  }

  /** Reads a string column of a Parquet file. The iteration throws if the file lacks the column. */
  private CloseableIterable<String> column(String location, NestedField column) {
    var schema = new Schema(column);
    CloseableIterable<Record> rows =
        Parquet.read(table.io().newInputFile(location))
            .project(schema)
            .createReaderFunc(type -> {
              boolean deletesWithValues =
                  column.equals(MetadataColumns.DELETE_FILE_PATH) && type.containsField("row");
              if (deletesWithValues
                  || type.getType(column.name()).getId().intValue() != column.fieldId()) {
                throw new IllegalArgumentException("The file has other columns");
              }
              return GenericParquetReaders.buildReader(schema, type);
            })
            .build();
    return CloseableIterable.transform(rows, row -> String.valueOf(row.get(0)));
  }
}
