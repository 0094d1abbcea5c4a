package io.defradb.replication.service.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.libp2p.testing.HomeNetworks;
import io.defradb.libp2p.testing.PeerProcess;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs embedded databases that know no address in a network namespace. */
@Tag("slow")
class LocalDiscoveryTest {
  @Test
  void givenTwoDatabasesInOneNetwork_whenTheySearchForPeers_thenEachGetsTheOthersNote()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess first = networks.homeProgram(1, Device.class, "one");
        PeerProcess second = networks.homeProgram(1, Device.class, "two")) {
      assertThat(first.call("notes")).contains("one", "two").isEqualTo(second.call("notes"));
    }
  }

  /**
   * Stores its argument as a note. It responds to {@code id}, and to other lines with the synced
   * notes.
   */
  static final class Device {
    public static void main(String[] arguments) throws Exception {
      try (var database = EmbeddedDatabase.builder().open()) {
        database.addSchema("type Note { text: String }");
        database.collection("Note").create(Map.of("text", arguments[0]));
        Sync sync = database.sync().withLocalPeers().pushAndPull("Note").start();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
          if (line.equals("id")) {
            System.out.println(sync.peerId());
          } else {
            sync.awaitSynced(Duration.ofMinutes(1));
            System.out.println(database.execute("{ Note { text } }"));
          }
        }
      }
    }
  }
}
