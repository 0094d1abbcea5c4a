package io.defradb.node.release;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.util.List;

/** A network namespace that reaches one address of this machine, and nothing else. */
final class SiteNetwork implements AutoCloseable {
  final String insideAddress;
  final String gatewayAddress;
  private final String name;

  /** Creates the namespace, or skips the test. */
  SiteNetwork() throws IOException {
    assumeTrue(run("unshare --net true"), "no right to make a network namespace");
    int number = FreePorts.next();
    name = "site" + number;
    String network = "198.18." + number % 256; // reserved for tests by RFC 2544
    gatewayAddress = network + ".1";
    insideAddress = network + ".2";
    String script =
        """
        ip netns add %1$s
        ip link add %1$s type veth peer name inside netns %1$s
        ip address add %2$s/30 dev %1$s
        ip link set %1$s up
        ip -n %1$s address add %3$s/30 dev inside
        ip -n %1$s link set inside up
        ip -n %1$s link set lo up
        """
            .formatted(name, gatewayAddress, insideAddress);
    if (!run(script)) {
      close();
      assumeTrue(false, "the kernel has no bridges or virtual Ethernet devices");
    }
  }

  /** Returns the words that run a program inside. */
  List<String> launcher() {
    return List.of("nsenter", "--net=/run/netns/" + name);
  }

  private static boolean run(String script) throws IOException {
    return new ProcessBuilder("sh", "-ec", "PATH=$PATH:/usr/sbin\n" + script)
            .start()
            .onExit()
            .join()
            .exitValue()
        == 0;
  }

  @Override
  public void close() throws IOException {
    run("ip link delete " + name + " || true; ip netns delete " + name);
  }
}
