package io.defradb.libp2p.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.libp2p.Libp2p;
import io.defradb.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the native library of QUIC is loaded, and what happens without it. */
@Tag("slow")
class QuicLibraryTest {
  private static final String CONNECTED = "connected";

  @TempDir Path directory;

  /** Connects two peers by TCP, then starts one that listens on the given address, if any. */
  static final class Peers {
    private Peers() {}

    public static void main(String[] addresses) {
      try (Libp2p server = Libp2p.builder().listen("/ip4/127.0.0.1/tcp/0").start();
          Libp2p client = Libp2p.builder().start()) {
        client.connect(server.addresses().get(0)).join();
        System.out.println(CONNECTED);
      }
      for (String address : addresses) {
        try (Libp2p peer = Libp2p.builder().listen(address).start()) {
          System.out.println(peer.addresses().size());
        } catch (DefraException refused) {
          System.out.println(refused.getMessage());
        }
      }
    }
  }

  private static List<String> run(String classPath, String option, String... addresses)
      throws IOException, InterruptedException {
    List<String> command = JavaCommand.of("-XX:TieredStopAtLevel=1", option, "-cp", classPath);
    command.add(Peers.class.getName());
    command.addAll(List.of(addresses));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    List<String> lines = process.inputReader().lines().toList();
    process.waitFor();
    return lines;
  }

  @Test
  void givenTcpAlone_whenPeersConnect_thenNoClassOfTheQuicCodecIsLoaded() throws Exception {
    Path loaded = directory.resolve("loaded");
    assertThat(run(System.getProperty("java.class.path"), "-Xlog:class+load:file=" + loaded))
        .containsExactly(CONNECTED);
    assertThat(Files.readString(loaded))
        .contains(QuicTransport.class.getName())
        .doesNotContain("io.netty.handler.codec.quic");
  }

  @Test
  void givenAPlatformWithoutTheLibrary_whenListening_thenOnlyTcpWorksAndTheErrorSaysWhy()
      throws Exception {
    String classPath =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.contains("netty-codec-native-quic"))
            .collect(Collectors.joining(File.pathSeparator));
    List<String> lines = run(classPath, "-Xlog:disable", "/ip4/127.0.0.1/udp/0/quic-v1");
    assertThat(lines).hasSize(2).first().isEqualTo(CONNECTED);
    assertThat(lines.get(1)).startsWith("QUIC is not available on this platform");
  }
}
