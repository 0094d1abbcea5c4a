package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.RELEASE_2F4F5245;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.StoredDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The encrypted store of a release is converted while its node is written to and killed. */
@Tag("slow")
@Tag("long")
class StoreConversionTest {
  private static final int DOCUMENTS = 10_000;
  private static final int BATCH = 1_000;
  private static final int KILLS = 20;
  private static final String BEGUN = "Converting the index of blocks";
  private static final String ENDED = "no longer have the former index";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<NodeProgram> releases() {
    return List.of(RELEASE_2F4F5245, NodeProgram.RELEASE_1EB69326);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenKillsDuringTheConversion_thenNothingIsLostAndNoFileHasADigest(NodeProgram release)
      throws Exception {
    Path root = folder.resolve("node");
    try (var node = new NodeProcess(release, root)) {
      node.start("--no-signing");
      node.addSchema("type Reading {n: Int a: Int b: Int c: Int d: Int}");
      for (int from = 0; from < DOCUMENTS; from += BATCH) {
        String documents =
            IntStream.range(from, from + BATCH)
                .mapToObj("{'n':%1$d,'a':%1$d,'b':%1$d,'c':%1$d,'d':%1$d}"::formatted)
                .collect(Collectors.joining(",", "[", "]"));
        node.send("POST", "/collections/Reading", documents);
      }
      String sample = "{Reading(limit:200){n _version{cid links{cid}}}}";
      JsonNode before = node.graphql(sample);
      var digests = new StoredDigests(before);
      node.stop();
      assertThat(digests.foundIn(root)).hasSizeGreaterThan(1_000);

      var random = new Random(1);
      int written = 0;
      int kills = 0;
      for (; kills < KILLS && !log().contains(ENDED); kills++) {
        Files.delete(folder.resolve("node.log"));
        node.startUpgraded();
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofMillis(5))
            .until(() -> log().contains(BEGUN));
        for (int i = random.nextInt(1 + kills); i > 0; i--) {
          node.create(NOBODY, "Reading", "n:" + (DOCUMENTS + written++));
        }
        node.close();
      }
      node.start();
      await().atMost(Duration.ofMinutes(5)).until(() -> log().contains(ENDED));

      System.out.println("Kills during the conversion: " + kills);
      long count = DOCUMENTS + written;
      assertThat(node.graphql("{_sum(Reading:{field:n})}").get("_sum").asLong())
          .isEqualTo(count * (count - 1) / 2);
      for (JsonNode document : before.get("Reading")) {
        String cid = document.at("/_version/0/cid").asText();
        assertThat(node.graphql("{commits(cid:'" + cid + "'){cid links{cid}}}").get("commits"))
            .isEqualTo(document.get("_version"));
      }
      String host = node.host();
      assertThat(NOBODY.sendRequest(host, host, "POST", "/api/v0/storage/verify", "").body())
          .endsWith(Findings.NONE);
      node.stop();
      assertThat(digests.foundIn(root)).isEmpty();
    }
  }

  private String log() throws IOException {
    return Files.readString(folder.resolve("node.log"));
  }
}
