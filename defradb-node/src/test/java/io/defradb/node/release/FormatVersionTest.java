package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.upgrade.FormatVersion;
import io.defradb.db.upgrade.StoreFormat;
import io.defradb.storage.rocksdb.FormatFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each version of the store has a number, an entry in the manual, and samples. */
class FormatVersionTest {
  @Test
  void givenAllVersions_thenTheirNumbersCountUpToTheOneThatIsWritten() {
    assertThat(FormatVersion.values())
        .extracting(FormatVersion::number)
        .isEqualTo(IntStream.rangeClosed(1, StoreFormat.CURRENT.version()).boxed().toList());
  }

  @ParameterizedTest
  @EnumSource
  void givenAVersion_thenTheManualHasItsRow(FormatVersion version) {
    assertThat(Path.of("../docs/formats/versions.md"))
        .content()
        .contains("\n| %d | `%s` | ".formatted(version.number(), version));
  }

  /** {@link StoredVersionsTest} opens all samples. */
  @ParameterizedTest
  @EnumSource
  void givenAVersion_thenAPlainAndAnEncryptedSampleHaveIt(
      FormatVersion version, @TempDir Path folder) throws IOException {
    for (String kind : List.of("plain", "sealed")) {
      Path zip = SampleFiles.STORES.resolve(version.number() + "-" + kind + ".zip");
      assertThat(zip).as("make it with SampleStoreMaker").exists();
      Path root = SampleFiles.unpack(zip, folder.resolve(kind));
      assertThat(FormatFile.read(root.resolve("data"))).isEqualTo(version.number());
    }
  }
}
