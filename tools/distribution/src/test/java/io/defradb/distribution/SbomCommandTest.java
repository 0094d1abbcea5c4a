package io.defradb.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SbomCommandTest {
  private static final String OF_LIBRARIES =
      """
      {
        "metadata": {"component": {"bom-ref": "program", "name": "distribution"}},
        "components": [{"bom-ref": "netty", "name": "netty"}],
        "dependencies": [
          {"ref": "netty", "dependsOn": []},
          {"ref": "program", "dependsOn": ["netty"]}
        ]
      }
      """;

  @Test
  void givenARuntime_whenTheSbomIsWritten_thenTheProgramDependsOnItsVersion(@TempDir Path folder)
      throws IOException {
    Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25.0.3\"\nMODULES=\"a b\"\n");
    Path libraries = Files.writeString(folder.resolve("bom.json"), OF_LIBRARIES);
    Path target = folder.resolve("defradb.cdx.json");

    SbomCommand.main(new String[] {libraries.toString(), folder.toString(), target.toString()});

    JsonNode sbom = new ObjectMapper().readTree(target.toFile());
    assertThat(sbom.findValuesAsText("name")).containsExactly("defradb", "netty", "openjdk");
    assertThat(sbom.at("/components/1/version").asText()).isEqualTo("25.0.3");
    assertThat(sbom.at("/dependencies/0/dependsOn")).isEmpty();
    assertThat(sbom.at("/dependencies/1/dependsOn"))
        .containsExactlyElementsOf(sbom.path("components").findValues("bom-ref"));
  }
}
