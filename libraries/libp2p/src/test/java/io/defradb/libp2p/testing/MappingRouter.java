package io.defradb.libp2p.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs miniupnpd, the UPnP and NAT-PMP server of many home routers, on the first router of {@link
 * HomeNetworks}. Without the program, the test is skipped with a message.
 */
public final class MappingRouter implements AutoCloseable {
  /** miniupnpd refuses the ranges for documentation. The namespaces have no route outside. */
  private static final String EXTERNAL_IP = "11.0.0.1";

  private static final String PREPARE =
      """
      set -e
      ip -n $P-router1 addr replace 11.0.0.1/32 dev wan
      ip -n $P-public route replace 11.0.0.1 dev bridge
      ip -n $P-router2 route replace 11.0.0.1 dev wan
      ip netns exec $P-router1 nft -f - <<END
      table ip home {
        chain in { iifname { "lan", "lo" } accept; }
        chain through { ct status dnat accept; }
      }
      table inet mapped
      delete table inet mapped
      table inet mapped {
        chain passed {}
        chain before {}
        chain after {}
        chain forwarded { type nat hook prerouting priority -100; jump before; }
      }
      END
      """;

  private static final String SETTINGS =
      """
      ext_ifname=wan
      ext_ip=11.0.0.1
      listening_ip=lan
      ipv6_disable=yes
      secure_mode=yes
      uuid=00000000-0000-4000-8000-000000000001
      upnp_table_name=mapped
      upnp_nat_table_name=mapped
      upnp_forward_chain=passed
      upnp_nat_chain=before
      upnp_nat_postrouting_chain=after
      """;

  private final HomeNetworks networks;
  private final Path folder;
  private Process process;

  /**
   * Starts the server without any mappings.
   *
   * @param settings further lines of {@code miniupnpd.conf}; by default it serves UPnP only
   */
  public MappingRouter(HomeNetworks networks, Path parent, String settings)
      throws IOException, InterruptedException {
    assumeTrue(networks.run("command -v miniupnpd", ""), "miniupnpd is not installed");
    this.networks = networks;
    this.folder = Files.createTempDirectory(parent, "router");
    Files.writeString(folder.resolve("conf"), SETTINGS + settings + "\n");
    this.process = start();
  }

  private Process start() throws IOException, InterruptedException {
    if (!networks.run(PREPARE, "")) {
      throw new IOException("cannot prepare the router, see the standard error output");
    }
    Path log = folder.resolve("log");
    List<String> command = new ArrayList<>(networks.inside("router1"));
    command.addAll(List.of("miniupnpd", "-d", "-f", folder + "/conf", "-P", folder + "/pid"));
    Process server =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !server.isAlive() || Files.readString(log).matches("(?si).*listening .*"));
    if (!server.isAlive()) {
      throw new IOException("miniupnpd has ended: " + Files.readString(log));
    }
    return server;
  }

  /** Starts the server again, without its mappings and on another port. */
  public void restart() throws IOException, InterruptedException {
    process.destroyForcibly().onExit().join();
    process = start();
  }

  public String externalIp() {
    return EXTERNAL_IP;
  }

  /** Returns whether the router forwards any port at the request of a machine. */
  public boolean hasMappings() throws IOException, InterruptedException {
    return networks.run(
        "ip netns exec $P-router1 nft list chain inet mapped before | grep dnat", "");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
