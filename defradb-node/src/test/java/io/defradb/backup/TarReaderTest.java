package io.defradb.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TarReaderTest {
  private static final int BLOCK = 512;
  private static final List<String> NAMES =
      List.of("folder/" + "n".repeat(300), BackupRepository.MANIFESTS + "/1");

  private static byte[] archive() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var tar = new TarTarget(bytes, Instant.EPOCH)) {
      for (String name : NAMES) {
        tar.put(name, new byte[700]);
      }
    }
    return bytes.toByteArray();
  }

  private static List<String> names(byte[] archive) throws IOException {
    List<String> names = new ArrayList<>();
    var tar = new TarReader(new ByteArrayInputStream(archive));
    for (String name = tar.nextName(); name != null; name = tar.nextName()) {
      names.add(name);
    }
    return names;
  }

  @Test
  void givenALongName_whenWrittenAndRead_thenItIsComplete() throws IOException {
    assertThat(names(archive())).isEqualTo(NAMES);
  }

  @Test
  void givenAnArchiveThatEndsAnywhereBeforeItsEndMarker_whenRead_thenItIsTruncated()
      throws IOException {
    byte[] archive = archive();
    for (int length = 0; length < archive.length - BLOCK; length += BLOCK / 4) {
      byte[] part = Arrays.copyOf(archive, length);
      assertThatThrownBy(() -> names(part)).hasMessageEndingWith("is truncated");
    }
  }

  @Test
  void givenANameBeyondTheLimit_whenRead_thenTheArchiveIsDamaged() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var tar = new TarTarget(bytes, Instant.EPOCH)) {
      tar.put("n".repeat(70_000), new byte[1]);
    }
    assertThatThrownBy(() -> names(bytes.toByteArray())).hasMessageEndingWith("is damaged");
  }

  @Test
  void givenAChangedHeader_whenRead_thenTheArchiveIsDamaged() throws IOException {
    byte[] archive = archive();
    archive[3] ^= 1;
    assertThatThrownBy(() -> names(archive)).hasMessageEndingWith("is damaged");
    Arrays.fill(archive, (byte) 'x');
    assertThatThrownBy(() -> names(archive)).hasMessageEndingWith("is damaged");
  }
}
