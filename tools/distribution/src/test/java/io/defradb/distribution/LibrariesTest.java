package io.defradb.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A package has the native libraries of one platform, under the names that its JVM searches. */
class LibrariesTest {
  private static final String CLASS = "org/rocksdb/RocksDB.class";
  private static final Platform LINUX = Platform.of("Linux", "amd64");

  @TempDir Path folder;

  @BeforeEach
  void makeProgram() throws IOException {
    Files.createDirectories(folder.resolve("to"));
    Files.createDirectories(folder.resolve("from"));
    jar(
        "rocksdbjni.jar",
        CLASS,
        "librocksdbjni-linux64.so",
        "librocksdbjni-osx-arm64.jnilib",
        "librocksdbjni-win64.dll");
    jar("secp256k1-linux.jar", "fr/acinq/secp256k1/jni/native/linux-x86_64/libsecp256k1-jni.so");
    jar("lz4.jar", "net/jpountz/util/linux/amd64/liblz4-java.so");
    jar("secp256k1-mingw.jar", "fr/acinq/secp256k1/jni/native/mingw-x86_64/secp256k1-jni.dll");
    jar(
        "quic.jar",
        "META-INF/native/libnetty_quiche42_linux_x86_64.so",
        "META-INF/native/libnetty_quiche42_osx_aarch_64.jnilib",
        "META-INF/native/netty_quiche42_windows_x86_64.dll");
  }

  @ParameterizedTest
  @CsvSource({
    "Linux, amd64, librocksdbjni-linux64.so libsecp256k1-jni.so libnetty_quiche42_linux_x86_64.so"
        + " liblz4-java.so",
    "Mac OS X, aarch64, librocksdbjni-osx-arm64.dylib libnetty_quiche42_osx_aarch_64.dylib",
    "Windows 11, amd64, rocksdbjni-win64.dll secp256k1-jni.dll netty_quiche42_windows_x86_64.dll"
  })
  void givenAPlatform_whenJarsAreUnpacked_thenOnlyItsLibrariesAreUnpacked(
      String system, String processor, String expected) throws IOException {
    unpack(Platform.of(system, processor));
    try (Stream<Path> files = Files.list(folder.resolve("to/lib/native"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder(expected.split(" "));
    }
    try (Stream<Path> files = Files.walk(folder.resolve("classes"))) {
      assertThat(files.filter(Files::isRegularFile))
          .containsExactly(folder.resolve("classes").resolve(CLASS));
    }
  }

  @Test
  void givenAProgramThatLacksALibrary_whenItIsUnpacked_thenTheErrorNamesTheLibrary()
      throws IOException {
    Files.delete(folder.resolve("from/quic.jar"));
    assertThatThrownBy(() -> unpack(Platform.of("Windows 11", "amd64")))
        .hasMessageContaining("netty_quiche42_windows_x86_64.dll");
  }

  @Test
  void givenTwoLicencesOfOneName_whenJarsAreUnpacked_thenBothTextsAreKept() throws IOException {
    jar("first.jar", "META-INF/LICENSE");
    jar("second.jar", "META-INF/LICENSE");
    unpack(LINUX);
    assertThat(folder.resolve("to/licenses/LICENSE")).hasContent("first.jar\nsecond.jar");
  }

  @Test
  void givenAWebJar_whenItIsUnpacked_thenItsLicenceIsAmongTheOthers() throws IOException {
    jar("papaparse.jar", "META-INF/resources/webjars/papaparse/5.5.3/LICENSE");
    unpack(LINUX);
    assertThat(folder.resolve("to/licenses/LICENSE.papaparse.txt")).hasContent("papaparse.jar");
  }

  @Test
  void givenTwoVersionsOfAClass_whenJarsAreUnpacked_thenTheErrorNamesTheClass() throws IOException {
    jar("other.jar", CLASS);
    assertThatThrownBy(() -> unpack(LINUX)).hasMessageContaining(CLASS);
  }

  private void unpack(Platform platform) throws IOException {
    Libraries.unpack(
        folder.resolve("from"), folder.resolve("classes"), folder.resolve("to"), platform);
  }

  /** Writes a jar whose entries all contain its name. */
  private void jar(String name, String... entries) throws IOException {
    try (var jar =
        new ZipOutputStream(Files.newOutputStream(folder.resolve("from").resolve(name)))) {
      for (String entry : entries) {
        jar.putNextEntry(new ZipEntry(entry));
        jar.write(name.getBytes(StandardCharsets.UTF_8));
        jar.closeEntry();
      }
    }
  }
}
