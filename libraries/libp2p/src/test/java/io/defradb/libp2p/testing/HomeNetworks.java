package io.defradb.libp2p.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two home networks whose routers translate addresses, and a public network between them, made of
 * network namespaces of this machine. Without root, {@code ip}, {@code nft} or their support in the
 * kernel, the test is skipped with a message. Each instance has its own namespaces, so tests can
 * run concurrently.
 */
public final class HomeNetworks implements AutoCloseable {
  /** The address of the public machine, in a range that is reserved for documentation. */
  public static final String PUBLIC_IP = "198.51.100.1";

  private static final long LIMIT_SECONDS = 60;

  private static final String MAKE =
      """
      for name in public router1 router2 home1 home2; do
        ip netns add $P-$name
        ip -n $P-$name link set lo up
      done
      ip -n $P-public link add bridge type bridge
      ip -n $P-public addr add 198.51.100.1/24 dev bridge
      ip -n $P-public link set bridge up
      for i in 1 2; do
        ip link add port$i netns $P-public type veth peer name wan netns $P-router$i
        ip link add lan netns $P-router$i type veth peer name eth netns $P-home$i
        ip -n $P-public link set port$i master bridge up
        ip -n $P-router$i addr add 198.51.100.1$i/24 dev wan
        ip -n $P-router$i addr add 10.$i.0.1/24 dev lan
        ip -n $P-router$i link set wan up
        ip -n $P-router$i link set lan up
        ip -n $P-home$i addr add 10.$i.0.2/24 dev eth
        ip -n $P-home$i link set eth up
        ip -n $P-home$i route add default via 10.$i.0.1
        ip netns exec $P-router$i sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
        ip netns exec $P-router$i nft -f - <<END
      table ip home {
        chain out { type nat hook postrouting priority 100; oifname "wan" masquerade $MODE; }
        chain in { type filter hook input priority 0; policy drop; ct state established accept; }
        chain through {
          type filter hook forward priority 0; policy drop;
          iifname "lan" accept
          ct state established accept
        }
      }
      END
      done
      """;

  /** Checks in a namespace of its own what the kernel supports. */
  private static final String TRY =
      """
      unshare -n sh -c '
        set -e
        ip link add bridge type bridge
        ip link add one type veth peer name two
        nft -f -
      ' <<END
      table ip home {
        chain out { type nat hook postrouting priority 100; oifname "one" masquerade $MODE; }
        chain in { type filter hook input priority 0; ct state established accept; }
      }
      END
      """;

  private static final String FORWARD =
      """
      ip netns exec $P-router$i nft -f - <<END
      table ip home {
        chain forwarded {
          type nat hook prerouting priority -100; iifname "wan" tcp dport 4001 dnat to 10.$i.0.2;
        }
        chain through { ct status dnat accept; }
      }
      END
      """;

  private static final String REMOVE =
      "for name in public router1 router2 home1 home2; do ip netns del $P-$name; done";

  private static final AtomicInteger INSTANCES = new AtomicInteger();

  private final String prefix =
      "defradb-" + ProcessHandle.current().pid() + "-" + INSTANCES.incrementAndGet();

  /**
   * Makes the networks.
   *
   * @param isSymmetric whether the routers choose another public port for each connection, so that
   *     peers cannot predict it
   */
  public HomeNetworks(boolean isSymmetric) throws IOException, InterruptedException {
    assumeTrue(run("test $(id -u) = 0", ""), "network namespaces need root");
    assumeTrue(run("command -v ip && command -v nft", ""), "ip or nft is not installed");
    assumeTrue(run("unshare -n true", ""), "network namespaces are not allowed here");
    String mode = isSymmetric ? "fully-random" : "";
    assumeTrue(run(TRY, mode), "the kernel has no bridges, veth or address translation by nft");
    if (!run("set -e\n" + MAKE, mode)) {
      close();
      throw new IOException("cannot make the networks, see the standard error output");
    }
  }

  /** Runs a shell script, in which {@code $P} begins the names of the namespaces. */
  boolean run(String script, String mode) throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder("sh", "-c", script)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("P", prefix);
    builder.environment().put("MODE", mode);
    Process process = builder.start();
    return process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
  }

  /** Starts a peer on the public machine. */
  public PeerProcess publicPeer(String... options) throws IOException {
    return publicProgram(PeerMain.class, options);
  }

  /** Starts a peer in a home network, 1 or 2. */
  public PeerProcess homePeer(int home, String... options) throws IOException {
    return homeProgram(home, PeerMain.class, options);
  }

  /** Starts another program that can be directed like a {@link PeerMain} on the public machine. */
  public PeerProcess publicProgram(Class<?> main, String... options) throws IOException {
    return start("public", main, options);
  }

  /** Starts another program that can be directed like a {@link PeerMain} in a home network. */
  public PeerProcess homeProgram(int home, Class<?> main, String... options) throws IOException {
    return start("home" + home, main, options);
  }

  /** Starts a go-libp2p peer in a home network. Its commands are those of {@link GoPeer}. */
  public PeerProcess homeGoPeer(int home, GoPeer version, String listenAddress)
      throws IOException, InterruptedException {
    return startGo("home" + home, version, listenAddress);
  }

  /** Starts a go-libp2p peer on the public machine. */
  public PeerProcess publicGoPeer(GoPeer version, String listenAddress)
      throws IOException, InterruptedException {
    return startGo("public", version, listenAddress);
  }

  /** Starts a js-libp2p peer in a home network, with the variables of {@link JsPeer}. */
  public JsPeer homeJsPeer(int home, Map<String, String> environment)
      throws IOException, InterruptedException {
    return JsPeer.start(inside("home" + home), "Ed25519", environment);
  }

  /** Starts a js-libp2p peer on the public machine. */
  public JsPeer publicJsPeer(Map<String, String> environment)
      throws IOException, InterruptedException {
    return JsPeer.start(inside("public"), "Ed25519", environment);
  }

  private PeerProcess startGo(String place, GoPeer version, String listenAddress)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(inside(place));
    command.addAll(List.of(version.program().toString(), listenAddress));
    return PeerProcess.start(command);
  }

  private PeerProcess start(String place, Class<?> main, String... options) throws IOException {
    return PeerProcess.startJava(inside(place), main, options);
  }

  /** Returns the beginning of a command that runs a program in a namespace. */
  List<String> inside(String place) {
    return List.of("ip", "netns", "exec", prefix + "-" + place);
  }

  /** Lets a router forward TCP port 4001 to its home network, and returns the public address. */
  public String forwardPort(int home) throws IOException, InterruptedException {
    if (!run("i=" + home + "\n" + FORWARD, "")) {
      throw new IOException("cannot forward the port, see the standard error output");
    }
    return "/ip4/198.51.100.1" + home + "/tcp/4001";
  }

  /** Gives a router another public address, as after a restart. Open connections are lost. */
  public void changeAddress(int home) throws IOException, InterruptedException {
    String router = "ip -n $P-router" + home + " addr ";
    String before = "198.51.100.1" + home + "/24 dev wan";
    String after = "198.51.100.2" + home + "/24 dev wan";
    if (!run(router + "del " + before + " && " + router + "add " + after, "")) {
      throw new IOException("cannot change the address, see the standard error output");
    }
  }

  @Override
  public void close() throws IOException {
    try {
      run(REMOVE, "");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
