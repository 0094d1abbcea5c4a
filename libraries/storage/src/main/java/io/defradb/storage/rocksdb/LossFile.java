package io.defradb.storage.rocksdb;

import io.defradb.file.FileSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file that says that an opening has found acknowledged writes missing. It stays until
 * the database has recorded the loss, which needs the store's key and may happen in a later run.
 */
final class LossFile {
  static final String NAME = "LOST";

  private LossFile() {}

  static void create(Path directory) throws IOException {
    Files.write(directory.resolve(NAME), new byte[0]);
    FileSync.sync(directory);
  }

  static boolean exists(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  static void delete(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(NAME));
      FileSync.sync(directory);
    } catch (IOException e) {
      throw RocksDbErrors.translate("store failed", directory, e);
    }
  }
}
