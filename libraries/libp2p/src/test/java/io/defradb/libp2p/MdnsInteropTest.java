package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.PeerProcess;
import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Discovery with js-libp2p and go-libp2p. Both peers run in a network namespace with a network card
 * of its own, so that no other machine receives their datagrams. Skipped where a namespace cannot
 * be made.
 */
@Tag("long")
class MdnsInteropTest {
  private static final String LAN =
      "ip link set lo up && ip link add lan type veth peer name far && ip link set far up"
          + " && ip addr add 10.7.0.1/24 dev lan && ip link set lan up"
          + " && ip route add default dev lan";
  private static final String LISTEN = "/ip4/0.0.0.0/tcp/0";
  private static final String JS = "js";
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private static Process inNamespace(String command) throws IOException {
    var process =
        new ProcessBuilder("unshare", "--net", "sh", "-c", LAN + " && " + command)
            .redirectErrorStream(true);
    process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return process.start();
  }

  @BeforeAll
  static void assumeNamespaces() throws InterruptedException {
    try {
      assumeTrue(inNamespace("true").waitFor() == 0, "no right to make a network namespace");
    } catch (IOException missing) {
      assumeTrue(false, "unshare is not installed");
    }
  }

  @Test
  void givenJs_whenBothSearch_thenTheyFindEachOther() throws Exception {
    JsPeer.installed();
    search(JS);
  }

  @ParameterizedTest
  @EnumSource
  void givenGo_whenBothSearch_thenTheyFindEachOther(GoPeer version) throws Exception {
    version.program();
    search(version.name());
  }

  private static void search(String partner) throws IOException, InterruptedException {
    String java = String.join(" ", JavaCommand.of());
    String main = Search.class.getName().replace("$", "\\$");
    Process search = inNamespace(String.join(" ", "exec", java, main, partner));
    String output = new String(search.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(search.waitFor()).as(output).isZero();
  }

  /** Runs in the namespace. Its argument is {@link #JS} or the name of a {@link GoPeer}. */
  static final class Search {
    private Search() {}

    public static void main(String[] partner) throws Exception {
      try (Libp2p ours = Libp2p.builder().listen(LISTEN).mdns().start()) {
        if (partner[0].equals(JS)) {
          try (JsPeer js = JsPeer.start(Map.of("LISTEN", LISTEN, "MDNS", "on"))) {
            awaitFound(ours, js.id().toString(), () -> js.call("discovered", Map.of()).toString());
          }
        } else {
          try (PeerProcess go = GoPeer.valueOf(partner[0]).start(LISTEN)) {
            assertThat(go.call("search")).isEqualTo("searching");
            awaitFound(ours, go.id(), () -> go.call("discovered"));
          }
        }
      }
    }

    private static void awaitFound(Libp2p ours, String partnerId, Callable<String> foundByPartner) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              ours.host().connections().stream()
                  .anyMatch(it -> it.isOutbound() && it.remotePeer().toString().equals(partnerId)));
      await().atMost(PATIENCE).until(foundByPartner, ids -> ids.contains(ours.id().toString()));
    }
  }
}
