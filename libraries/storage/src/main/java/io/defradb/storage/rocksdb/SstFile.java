package io.defradb.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes sorted entries to a RocksDB SST file and ingests the file into the store, for bulk
 * loading. Not thread-safe.
 */
final class SstFile implements AutoCloseable {
  private final Path path;
  private final DBOptions databaseOptions = new DBOptions();
  private final EnvOptions environment = new EnvOptions();
  private final Options options;
  private final SstFileWriter writer;

  /**
   * Prepares a new file, and deletes one that a killed process has left at {@code path}. The store
   * may already have taken that file under another name, so it must not be overwritten.
   *
   * @param columnOptions of the column family that the file is for
   */
  SstFile(Path path, ColumnFamilyOptions columnOptions) throws IOException {
    Files.deleteIfExists(path);
    this.path = path;
    this.options = new Options(databaseOptions, columnOptions);
    this.writer = new SstFileWriter(environment, options);
  }

  /** Begins a file to which changes are added one by one, in key order. */
  void open() throws RocksDBException {
    writer.open(path.toString());
  }

  /**
   * Adds a change.
   *
   * @param value {@code null}: deletes the key
   */
  void add(byte[] key, byte @Nullable [] value) throws RocksDBException {
    if (value == null) {
      writer.delete(key);
    } else {
      writer.put(key, value);
    }
  }

  /** Completes the file and syncs it. */
  void finish() throws RocksDBException {
    writer.finish();
  }

  /** Adds a finished file to a column family; the store syncs it. */
  static void add(RocksDB database, ColumnFamilyHandle family, Path path) throws RocksDBException {
    try {
      add(database, family, path, true);
    } catch (RocksDBException e) {
      add(database, family, path, false); // the file system may not support hard links
    }
  }

  /**
   * Adds a file.
   *
   * @param isMoved whether the store takes over the file instead of copying it
   */
  private static void add(RocksDB database, ColumnFamilyHandle family, Path path, boolean isMoved)
      throws RocksDBException {
    try (var options = new IngestExternalFileOptions().setMoveFiles(isMoved)) {
      database.ingestExternalFile(family, List.of(path.toString()), options);
    }
  }

  /** Frees the resources used for writing; the file remains. */
  void release() {
    writer.close();
    options.close();
    environment.close();
    databaseOptions.close();
  }

  @Override
  public void close() {
    release();
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      // It is deleted before the next file is written.
    }
  }
}
