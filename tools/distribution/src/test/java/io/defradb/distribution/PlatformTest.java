package io.defradb.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.distribution.Platform.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlatformTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "linux-amd64, LINUX, false",
    "linux-aarch64, LINUX, true",
    "macos-amd64, MACOS, false",
    "macos-aarch64, MACOS, true",
    "windows-amd64, WINDOWS, false"
  })
  void givenTheModulesOfAJdk_whenAPackageIsLinked_thenItIsForTheirPlatform(
      String name, OperatingSystem system, boolean isArm) throws IOException {
    writeModule(name);
    assertThat(Platform.ofModules(folder)).isEqualTo(new Platform(system, isArm));
  }

  @ParameterizedTest
  @ValueSource(strings = {"linux-riscv64", "windows-aarch64", "bsd-amd64"})
  void givenAPlatformWithoutNativeLibraries_whenAPackageIsLinked_thenItIsRefused(String name)
      throws IOException {
    writeModule(name);
    assertThatThrownBy(() -> Platform.ofModules(folder))
        .hasMessage("there is no package for " + name.replace("-", " on "));
  }

  private void writeModule(String platform) throws IOException {
    Path source = Files.writeString(folder.resolve("module-info.java"), "module base {}");
    String classes = folder.resolve("classes").toString();
    JdkTool.run("javac", List.of("-d", classes, source.toString()));
    String jmod = folder.resolve("java.base.jmod").toString();
    JdkTool.run(
        "jmod", List.of("create", "--class-path", classes, "--target-platform", platform, jmod));
  }
}
