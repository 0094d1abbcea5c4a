package io.defradb.storage.rocksdb;

import io.defradb.storage.ColumnFamily;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * Opens RocksDB in one directory, with the given column families and all others that the directory
 * has. The methods throw STORAGE_LOCKED, STORAGE_FULL, STORAGE_FAILED and CORRUPT.
 */
record RocksDbOpener(
    Path directory, List<ColumnFamily> columns, RocksDbSettings settings, StoreFailures failures) {

  /** Creates the store and missing column families. Drops the log after its first damage. */
  RocksDbInstance openWritable() {
    return open(true, WALRecoveryMode.PointInTimeRecovery, true);
  }

  /** Opens an existing store without writing a byte. Missing column families stay missing. */
  RocksDbInstance openReadOnly(WALRecoveryMode recovery) {
    return open(false, recovery, true);
  }

  /** Opens a store for reading although table files are damaged or missing; reads of them fail. */
  RocksDbInstance openDamaged() {
    return open(false, WALRecoveryMode.PointInTimeRecovery, false);
  }

  private RocksDbInstance open(boolean isWritable, WALRecoveryMode recovery, boolean isStrict) {
    if (StoreFolder.hasStore(directory)) {
      RecordHeaders.check(directory);
    }
    var tuning = new RocksDbOptions(settings);
    try {
      var descriptors = new ArrayList<ColumnFamilyDescriptor>();
      Map<String, ColumnFamily> families = families(isWritable);
      families.forEach((name, family) ->
          descriptors.add(
              new ColumnFamilyDescriptor(
                  name.getBytes(StandardCharsets.UTF_8),
                  tuning.column(family.access(), family.isSealed()))));
      // Chained logs make RocksDB reject a store without a log even if its tables have all data.
      boolean areLogsChained = !StoreFolder.hasStore(directory) || StoreFolder.hasLog(directory);
      DBOptions options = tuning.database(recovery, areLogsChained).setParanoidChecks(isStrict);
      var handles = new ArrayList<ColumnFamilyHandle>();
      RocksDB database =
          isWritable
              ? RocksDB.open(options, directory.toString(), descriptors, handles)
              : RocksDB.openReadOnly(options, directory.toString(), descriptors, handles);
      return new RocksDbInstance(
          database, List.copyOf(families.values()), handles, isWritable, tuning, failures);
    } catch (RocksDBException e) {
      tuning.close();
      throw RocksDbErrors.translateOpening(e, directory.toString());
    }
  }

  /** Returns the column families to open, by name. Unknown ones have the ID 0. */
  private Map<String, ColumnFamily> families(boolean areMissingAdded) throws RocksDBException {
    var names = new ArrayList<byte[]>(List.of(RocksDB.DEFAULT_COLUMN_FAMILY));
    if (StoreFolder.hasStore(directory)) {
      try (var options = new Options()) {
        names.addAll(RocksDB.listColumnFamilies(options, directory.toString()));
      }
    }
    Map<String, ColumnFamily> families = new LinkedHashMap<>();
    for (byte[] bytes : names) {
      String name = new String(bytes, StandardCharsets.UTF_8);
      families.put(name, new ColumnFamily(name, 0, ColumnFamily.Access.SCAN));
    }
    for (ColumnFamily column : columns) {
      if (areMissingAdded || families.containsKey(column.name())) {
        families.put(column.name(), column);
      }
    }
    return families;
  }
}
