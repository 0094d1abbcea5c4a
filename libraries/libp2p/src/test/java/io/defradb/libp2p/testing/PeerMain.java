package io.defradb.libp2p.testing;

import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.Libp2pBuilder;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A peer that answers each line of its input by one line. Options: {@code relay-service}, {@code
 * relay=ADDRESS}, {@code port-mapping}, {@code listen=ADDRESS} instead of TCP port 4001.
 */
public final class PeerMain {
  private static final String ECHO = "/echo/1.0.0";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private PeerMain() {}

  public static void main(String[] options) throws IOException {
    Libp2pBuilder builder = Libp2p.builder().handle(ECHO, Echo::serve);
    if (Stream.of(options).noneMatch(option -> option.startsWith("listen="))) {
      builder.listen("/ip4/0.0.0.0/tcp/4001");
    }
    for (String option : options) {
      String value = option.substring(option.indexOf('=') + 1);
      switch (option.split("=")[0]) {
        case "relay-service" -> builder.relayService();
        case "port-mapping" -> builder.portMapping();
        case "relay" -> builder.relay(value);
        case "listen" -> builder.listen(value);
        default -> throw new IllegalArgumentException(option);
      }
    }
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Libp2p peer = builder.start()) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ");
        System.out.println(answer(peer, words[0], words.length > 1 ? words[1] : ""));
      }
    }
  }

  private static String answer(Libp2p peer, String command, String argument) {
    try {
      return switch (command) {
        case "id" -> peer.id().toString();
        case "addresses" -> String.join(" ", peer.addresses());
        case "connect" -> way(peer.connect(argument).join());
        case "ways" ->
            peer.host().connections().stream()
                .filter(open -> open.remotePeer().toString().equals(argument))
                .map(PeerMain::way)
                .sorted()
                .collect(Collectors.joining(" "));
        case "remote" ->
            peer.host().connections().stream()
                .filter(open -> open.remotePeer().toString().equals(argument))
                .map(open -> open.remoteAddress().toString())
                .collect(Collectors.joining(" "));
        case "reachable" ->
            peer.reach().reachableAddresses().stream()
                .map(Object::toString)
                .collect(Collectors.joining(" "));
        case "failed" -> String.valueOf(peer.reach().isOnlyRelayed(PeerId.parse(argument)));
        case "reachability" -> peer.reach().reachability().toString();
        case "echo" -> echo(peer, argument);
        default -> "unknown command";
      };
    } catch (RuntimeException failure) {
      return "failed: " + failure.getMessage();
    }
  }

  private static String way(Connection connection) {
    return connection.remoteAddress().isRelayed() ? "relayed" : "direct";
  }

  /** Sends a text over the best connection to a peer and returns what comes back. */
  private static String echo(Libp2p peer, String id) {
    var stream = peer.open("/p2p/" + id, ECHO).join();
    stream.write(Bytes.utf8("hello"));
    stream.closeWrite();
    return stream.readToEnd(100, LIMIT).join().toUtf8();
  }
}
