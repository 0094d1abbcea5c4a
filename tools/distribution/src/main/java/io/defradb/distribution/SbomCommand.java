package io.defradb.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The build tool that adds the Java runtime to the software bill of materials (CycloneDX) of a
 * release package. Maven lists only the libraries, and scanners would miss the JDK's advisories.
 */
public final class SbomCommand {
  private SbomCommand() {}

  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 3) {
      System.err.println("usage: SbomCommand SBOM_OF_LIBRARIES RUNTIME_FOLDER TARGET_FILE");
      System.exit(2);
    }
    var json = new ObjectMapper();
    JsonNode sbom = json.readTree(Path.of(arguments[0]).toFile());
    ObjectNode program = sbom.withObject("/metadata/component");
    program.put("type", "application").put("name", "defradb");
    String runtime = addRuntime(sbom, JavaRuntime.version(Path.of(arguments[1])));
    for (JsonNode dependency : sbom.path("dependencies")) {
      if (dependency.path("ref").equals(program.path("bom-ref"))) {
        dependency.withArrayProperty("dependsOn").add(runtime);
      }
    }
    json.writerWithDefaultPrettyPrinter().writeValue(Path.of(arguments[2]).toFile(), sbom);
  }

  /** Adds the component and returns its reference. */
  private static String addRuntime(JsonNode sbom, String version) {
    String reference = "pkg:generic/openjdk@" + version;
    sbom.withArrayProperty("components")
        .addObject()
        .put("type", "platform")
        .put("bom-ref", reference)
        .put("name", "openjdk")
        .put("version", version)
        .put("cpe", "cpe:2.3:a:oracle:openjdk:" + version + ":*:*:*:*:*:*:*")
        .put("purl", reference)
        .putArray("licenses")
        .addObject()
        .put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
    return reference;
  }
}
