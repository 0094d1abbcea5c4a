package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Everything that {@code docker-compose.yml} refers to exists. No Docker engine is needed. */
@Tag("slow")
class ComposeFileTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();

  private static Map<String, Object> map(Object value) {
    assertThat(value).isInstanceOf(Map.class);
    Map<String, Object> map = new LinkedHashMap<>();
    ((Map<?, ?>) value).forEach((key, item) -> map.put(String.valueOf(key), item));
    return map;
  }

  private static Map<String, Object> compose() throws IOException {
    try (var reader = Files.newBufferedReader(HOME.resolve("docker-compose.yml"))) {
      return map(new Yaml(new SafeConstructor(new LoaderOptions())).load(reader));
    }
  }

  /** Returns the Dockerfile of the service's image, which another service may build. */
  private static String dockerfile(Map<String, Object> service) throws IOException {
    for (Object each : map(compose().get("services")).values()) {
      Map<String, Object> builder = map(each);
      if (builder.containsKey("build") && builder.get("image").equals(service.get("image"))) {
        Object file = map(builder.get("build")).get("dockerfile");
        return Files.readString(HOME.resolve(file.toString()));
      }
    }
    throw new AssertionError("nobody builds " + service.get("image"));
  }

  @Test
  void theFileIsOneOfTheComposeSpecification() throws IOException {
    Schema schema;
    try (InputStream text =
        ComposeFileTest.class.getResourceAsStream("/compose/compose-spec.json")) {
      ObjectNode specification = (ObjectNode) JSON.readTree(text);
      specification.remove("$id"); // relative to an address that the file does not contain
      schema =
          SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
              .getSchema(specification.toString());
    }
    Map<String, Object> compose = compose();
    assertThat(schema.validate(JSON.writeValueAsString(compose), InputFormat.JSON)).isEmpty();
    compose.put("servces", Map.of());
    assertThat(schema.validate(JSON.writeValueAsString(compose), InputFormat.JSON))
        .as("a wrong word is seen")
        .isNotEmpty();
  }

  @Test
  void everyServiceNamedByAnotherIsThereAndBecomesWhatIsWaitedFor() throws IOException {
    Map<String, Object> services = map(compose().get("services"));
    assertThat(services)
        .containsOnlyKeys(
            "edge",
            "hub",
            "edge-2",
            "edge-3",
            "hub-b",
            "fleet",
            "kafka",
            "connect",
            "connectors",
            "lake",
            "objects",
            "prometheus",
            "grafana");
    for (Object each : services.values()) {
      Object needed = map(each).get("depends_on");
      if (needed instanceof List<?> names) {
        names.forEach(name -> assertThat(services).containsKey(name.toString()));
      } else if (needed != null) {
        map(needed)
            .forEach((name, condition) -> {
              assertThat(services).containsKey(name);
              boolean isWaitedFor = map(condition).get("condition").equals("service_healthy");
              assertThat(map(services.get(name)).containsKey("healthcheck"))
                  .isEqualTo(isWaitedFor || name.equals("fleet"));
            });
      }
    }
  }

  @Test
  void givenTheFleet_thenEveryOtherNodeIsInvitedAndReadsItsOwnToken() throws IOException {
    JsonNode services = JSON.valueToTree(compose().get("services"));
    List<String> invited = new ArrayList<>();
    services.at("/fleet/command").forEach(it -> invited.add(it.asText().replaceFirst(".*:", "")));

    assertThat(invited).containsExactlyInAnyOrder("hub-b", "edge", "edge-2", "edge-3");
    for (String member : invited) {
      assertThat(services.at("/" + member + "/environment/DEFRA_SECRETFILE").asText())
          .isEqualTo(services.at("/fleet/environment/INVITATIONS").asText() + "/" + member);
    }
    assertThat(HOME.resolve("config/fleet.yaml"))
        .content()
        .contains("/dns4/hub/tcp/9171", "/dns4/hub-b/tcp/9171")
        .contains(Files.readString(HOME.resolve("config/airports.graphql")).indent(2));
  }

  @Test
  void everyImageOfOthersIsOneVersionAndKafkaTheOneThatIsBuiltWith() throws IOException {
    List<String> images = new ArrayList<>();
    List<String> built = new ArrayList<>();
    for (Object each : map(compose().get("services")).values()) {
      Map<String, Object> service = map(each);
      if (service.containsKey("build")) {
        built.add(service.get("image").toString());
        images.add(
            dockerfile(service).replaceFirst("(?sm).*?^FROM (?:docker\\.io/)?(\\S+).*", "$1"));
      } else {
        images.add(service.get("image").toString());
      }
    }
    assertThat(built).as("builds are side by side, one an image").doesNotHaveDuplicates();
    images.removeAll(built);
    String kafka =
        Files.readString(HOME.resolve("pom.xml"))
            .replaceFirst("(?s).*<kafka\\.version>([^<]+)<.*", "$1");
    assertThat(images)
        .hasSizeGreaterThan(built.size())
        .contains("apache/kafka:" + kafka)
        .allSatisfy(image -> {
          assertThat(image).matches("debian:\\d+-slim|[a-z/-]+:v?\\d+\\.\\d+[\\w.-]*");
          assertThat(image.startsWith("apache/kafka:")).isEqualTo(image.endsWith(":" + kafka));
        });
  }

  @Test
  void givenTheObjectStore_thenItHasTheVersionOfTheTestsAndKeysAndPreallocatesNothing()
      throws IOException {
    JsonNode objects = JSON.valueToTree(map(compose().get("services")).get("objects"));
    String version = objects.get("image").asText().replace("chrislusf/seaweedfs:", "");

    assertThat(Files.readAllLines(HOME.resolve(".ci/install")))
        .contains("from_conda seaweedfs weed ==" + version);
    assertThat(objects.get("command"))
        .map(JsonNode::asText)
        .contains("-master.volumePreallocate=false");
    assertThat(objects.at("/environment/AWS_SECRET_ACCESS_KEY").asText()).isNotEmpty();
    assertThat(HOME.resolve("config/connect/iceberg-sink.json"))
        .content()
        .contains("s3.access-key-id\": " + objects.at("/environment/AWS_ACCESS_KEY_ID"));
  }

  @Test
  void everyVolumeIsDeclaredAndUsedAndEveryFileMountedIsThere() throws IOException {
    Map<String, Object> compose = compose();
    List<String> used = new ArrayList<>();
    for (Object service : map(compose.get("services")).values()) {
      if (map(service).get("volumes") instanceof List<?> volumes) {
        for (Object volume : volumes) {
          String source = volume.toString().replaceFirst(":.*", "");
          if (source.startsWith("./")) {
            assertThat(HOME.resolve(source)).isRegularFile();
          } else {
            used.add(source);
          }
        }
      }
    }
    assertThat(map(compose.get("volumes")).keySet()).hasSameElementsAs(used);
  }

  @Test
  void givenACloneWithAnyUmask_thenEveryContainerCanReadItsFiles() throws IOException {
    for (Object each : map(compose().get("services")).values()) {
      Map<String, Object> service = map(each);
      if (service.get("volumes") instanceof List<?> volumes
          && volumes.stream().anyMatch(volume -> volume.toString().startsWith("./"))) {
        assertThat(service).containsEntry("user", "root");
      }
      if (service.containsKey("build")) {
        String[] stages = dockerfile(service).split("(?m)^(?=FROM )", -1);
        assertThat(stages[stages.length - 1]).doesNotContainPattern("(?m)^COPY (?!--from=files )");
        assertThat(stages).anyMatch(stage -> stage.contains("RUN chmod -R a+rX,go-w /files"));
      }
    }
  }

  @Test
  void everyPublishedPortIsBoundToThisMachineOnlyOnceAndExposedByTheImageThatIsBuilt()
      throws IOException {
    List<String> published = new ArrayList<>();
    for (Object each : map(compose().get("services")).values()) {
      Map<String, Object> service = map(each);
      if (service.get("ports") instanceof List<?> ports) {
        for (Object port : ports) {
          assertThat(port.toString()).matches("127\\.0\\.0\\.1:\\d+:\\d+");
          published.add(port.toString().split(":", -1)[1]);
          if (service.containsKey("build")) {
            assertThat(dockerfile(service))
                .containsPattern("EXPOSE .*\\b" + port.toString().replaceFirst(".*:", ""));
          }
        }
      }
    }
    assertThat(published).doesNotHaveDuplicates();
  }

  @Test
  void everyTargetOfPrometheusIsAServiceThatListensThere() throws IOException {
    Map<String, Object> services = map(compose().get("services"));
    try (var reader = Files.newBufferedReader(HOME.resolve("config/monitoring/prometheus.yml"))) {
      JsonNode prometheus =
          JSON.valueToTree(new Yaml(new SafeConstructor(new LoaderOptions())).load(reader));
      for (JsonNode targets : prometheus.findValues("targets")) {
        for (JsonNode target : targets) {
          String[] place = target.asText().split(":", -1);
          assertThat(services).containsKey(place[0]);
          assertThat(dockerfile(map(services.get(place[0]))))
              .containsPattern("EXPOSE .*\\b" + place[1]);
        }
      }
    }
  }

  @Test
  void everyFileThatAnImageCopiesIsMadeByTheBuildAndSentToTheEngine() throws IOException {
    List<String> sent =
        Files.readAllLines(HOME.resolve(".dockerignore")).stream()
            .filter(line -> line.startsWith("!"))
            .map(line -> line.substring(1))
            .toList();
    var copy = Pattern.compile("(?m)^COPY (?!--from)(.+) \\S+$");
    for (Object each : map(compose().get("services")).values()) {
      Map<String, Object> service = map(each);
      if (service.containsKey("build")) {
        List<String> sources =
            copy.matcher(dockerfile(service))
                .results()
                .flatMap(r -> Stream.of(r.group(1).split(" ", -1)))
                .toList();
        assertThat(sources).isNotEmpty();
        sources.forEach(source -> {
          if (!source.startsWith("tools/distribution/target/")) { // is made by `make dist` only
            assertThat(HOME.resolve(source)).exists();
          }
          assertThat(sent).as(source).anyMatch(kept -> (source + "/").startsWith(kept + "/"));
        });
      }
    }
  }

  @Test
  void theWorkersVariablesReplaceSettingsThatTheWorkerHas() throws IOException {
    Map<String, Object> services = map(compose().get("services"));
    Map<String, Object> connect = map(services.get("connect"));
    Map<String, Object> variables = map(connect.get("environment"));
    Pattern.compile("\\b(CONNECT_\\w+)=")
        .matcher(dockerfile(connect))
        .results()
        .forEach(variable -> variables.put(variable.group(1), ""));
    assertThat(variables).containsKeys("CONNECT_LISTENERS", "CONNECT_PLUGIN_PATH");
    String worker = Files.readString(HOME.resolve("config/connect/worker.properties"));
    for (String variable : variables.keySet()) {
      String key = variable.replace("CONNECT_", "").toLowerCase(Locale.ROOT).replace('_', '.');
      assertThat(worker).containsPattern("(?m)^" + Pattern.quote(key) + "=");
    }
    Object kafka =
        map(map(services.get("kafka")).get("environment")).get("KAFKA_ADVERTISED_LISTENERS");
    assertThat(kafka.toString())
        .startsWith("INSIDE://" + variables.get("CONNECT_BOOTSTRAP_SERVERS") + ",");
  }

  @Test
  void givenTheHubsKey_whenTheFleetBegins_thenMembersConnectorsAndPrometheusGetIt(
      @TempDir Path folder) throws Exception {
    Path defradb = Files.writeString(folder.resolve("defradb"), "#!/bin/sh\necho new-token\n");
    assertThat(defradb.toFile().setExecutable(true)).isTrue();
    Files.writeString(folder.resolve("hub.key"), "the-key\n");
    Files.writeString(folder.resolve("a"), "DEFRA_JOIN=old-token\n");
    var script =
        new ProcessBuilder(
                "sh", HOME.resolve("config/docker/begin.sh").toString(), "hub:a", "device:b")
            .directory(folder.toFile());
    script.environment().merge("PATH", folder + ":", (path, fake) -> fake + path);
    script
        .environment()
        .putAll(
            Map.of(
                "HUB",
                "h",
                "FLEET",
                "f",
                "INVITATIONS",
                ".",
                "HUB_KEY",
                "hub.key",
                "SHARED_KEY",
                "shared"));

    assertThat(script.start().waitFor()).isZero();

    assertThat(folder.resolve("a")).hasContent("DEFRA_JOIN=old-token\nDEFRA_ADMIN_KEY=the-key\n");
    assertThat(folder.resolve("b")).hasContent("DEFRA_JOIN=new-token\nDEFRA_ADMIN_KEY=the-key\n");
    assertThat(folder.resolve("shared")).content().isEqualTo("the-key");
    JsonNode services = JSON.valueToTree(compose().get("services"));
    for (String reader : List.of("connect", "prometheus")) {
      assertThat(services.get(reader).get("volumes"))
          .map(JsonNode::asText)
          .contains("login:/login:ro");
    }
    assertThat(HOME.resolve("config/monitoring/prometheus.yml"))
        .content()
        .contains(services.at("/fleet/environment/SHARED_KEY").asText());
  }

  /** A script replaces the worker's command and rejects the second connector once. */
  @Test
  void aConnectorThatABusyWorkerRefusesIsSentAgain(@TempDir Path folder) throws Exception {
    Path wget = folder.resolve("wget");
    Files.writeString(
        wget,
        """
        #!/bin/sh
        echo "$*" >> "$CALLS"
        case "$*" in
          *--post-data*) [ "$(grep -c -- --post-data "$CALLS")" != 2 ] ;;
          *) false ;;
        esac
        """);
    assertThat(wget.toFile().setExecutable(true)).isTrue();
    Path files = HOME.resolve("config/docker");
    var script =
        new ProcessBuilder(
                "sh",
                files.resolve("connect-begin.sh").toString(),
                files.resolve("airports-sink.json").toString(),
                files.resolve("airports-source.json").toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile());
    script.environment().merge("PATH", folder + ":", (path, fake) -> fake + path);
    script.environment().put("CALLS", folder.resolve("calls").toString());
    script.environment().put("CONNECT", "http://connect:8083");
    assertThat(script.start().waitFor()).as(Files.readString(folder.resolve("log"))).isZero();
    assertThat(Files.readString(folder.resolve("calls")).split("--post-data", -1)).hasSize(4);
  }
}
