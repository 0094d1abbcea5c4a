package io.defradb.distribution;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchivesTest {
  @TempDir Path folder;

  @Test
  void givenAnotherProgramOfTheSameSize_whenItsArchivesAreCopied_thenTheyAreRefused()
      throws IOException {
    Path other = writePackage("old");
    Path target = writePackage("new");
    assertThatThrownBy(() -> ClassArchives.copy(other, target))
        .hasMessageEndingWith("are from another commit or JDK");
  }

  @Test
  void givenAnotherFolderOfAPackage_whenArchivesAreCopied_thenTheRightOneIsNamed()
      throws IOException {
    Path other = writePackage("old").resolve("lib");
    Path target = writePackage("new");
    assertThatThrownBy(() -> ClassArchives.copy(other, target))
        .hasMessageEndingWith("is not the folder of an unpacked package");
  }

  private Path writePackage(String name) throws IOException {
    Path root = folder.resolve(name);
    Files.writeString(
        Files.createDirectories(root.resolve("runtime/lib")).resolve("modules"), name);
    return root;
  }
}
