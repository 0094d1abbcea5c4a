package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.replication.protocol.rpc.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class ProtocolListTest {
  @Test
  void givenTheDescriptorsOfAHub_thenTheManualListsThemWithTheirChecksAndLimits()
      throws IOException {
    var fleet = new SimulatedFleet(1, "name: plants\nhubs: [{name: hub-a}]\n");
    List<String> listed =
        Files.readAllLines(Path.of("../../docs/formats/README.md")).stream()
            .filter(line -> line.startsWith("| `"))
            .map(line ->
                line.substring(0, line.lastIndexOf('|', line.length() - 2) + 1)) // without the link
            .toList();

    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            fleet.hub.protocols().stream().map(ProtocolListTest::row).toList());
  }

  private static String row(Protocol<?, ?> protocol) {
    Protocol.Limits limits = protocol.limits();
    int bytes = limits.requestBytesMax();
    return "| `%s` | %s | %s | %s | %d, %d |"
        .formatted(
            String.join("`, `", protocol.ids()),
            protocol.transport().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            protocol.check().name(),
            bytes < 1024 ? bytes + " bytes" : bytes / 1024 + " KiB",
            limits.openMax(),
            limits.fairShare());
  }
}
