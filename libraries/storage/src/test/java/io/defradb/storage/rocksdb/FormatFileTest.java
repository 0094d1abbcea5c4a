package io.defradb.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatFileTest {
  @TempDir Path folder;

  /** The file system of a ZIP file opens no folders, like that of Windows. */
  @Test
  void givenAFileSystemThatOpensNoFolders_whenTheFormatIsWritten_thenItIsReadAgain()
      throws IOException {
    Path zip = folder.resolve("store.zip");
    try (FileSystem files = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
      Path store = Files.createDirectory(files.getPath("/store"));
      FormatFile.write(store, 7);
      assertThat(FormatFile.read(store)).isEqualTo(7);
    }
  }
}
