package io.defradb.storage.rocksdb;

import io.defradb.storage.StoreFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A table file or the manifest of an open store.
 *
 * @param listing lists the store's current files, since a compaction can delete this file
 */
record LiveFile(Path directory, String name, Supplier<List<String>> listing) implements StoreFile {
  private static final String CURRENT = "CURRENT";

  /** Returns the manifest, which has the name of the file that points to it, and the tables. */
  static List<StoreFile> all(Path directory, Supplier<List<String>> tables) {
    return Stream.concat(Stream.of(CURRENT), tables.get().stream())
        .<StoreFile>map(name -> new LiveFile(directory, name, tables))
        .toList();
  }

  @Override
  public long sizeBytes() {
    return directory.resolve(name).toFile().length();
  }

  @Override
  public Optional<String> check() {
    return name.equals(CURRENT)
        ? checkManifest().flatMap(first -> checkManifest()) // the store may just have replaced it
        : new TableFile(directory.resolve(name))
            .check()
            .filter(damage -> listing.get().contains(name));
  }

  private Optional<String> checkManifest() {
    try (var options = new Options()) {
      return RocksDB.listColumnFamilies(options, directory.toString()).isEmpty()
          ? Optional.of("this file or the manifest that it names is damaged")
          : Optional.empty();
    } catch (RocksDBException e) {
      return Optional.of(TableFile.damage(e));
    }
  }
}
