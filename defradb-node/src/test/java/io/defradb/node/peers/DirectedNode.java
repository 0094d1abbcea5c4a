package io.defradb.node.peers;

import io.defradb.cli.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * A node that a test in another network directs: it answers each line of its input by one line. The
 * options are those of {@code defradb start}. Commands: {@code id}, or {@code METHOD PATH BODY} for
 * the HTTP API, where the body may be missing.
 */
final class DirectedNode {
  private static final String URL = "127.0.0.1:9181";

  private final HttpClient client = HttpClient.newHttpClient();

  private DirectedNode() {}

  public static void main(String[] options) throws Exception {
    PrintStream answers = System.out;
    System.setOut(System.err);
    var arguments =
        Stream.concat(
                Stream.of(
                    "start", "--no-keyring", "--no-mdns", "--log-level", "error", "--url", URL),
                Stream.of(options))
            .toArray(String[]::new);
    var node = new Thread(() -> Main.main(arguments));
    node.setDaemon(true);
    node.start();
    var own = new DirectedNode();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      answers.println(own.answer(line));
    }
    System.exit(0);
  }

  private String answer(String line) throws InterruptedException {
    if (line.equals("id")) {
      String info = answer("GET /p2p/info");
      for (int i = 0; i < 600 && info.startsWith("failed"); i++) { // the node is starting
        Thread.sleep(100);
        info = answer("GET /p2p/info");
      }
      return info.replaceAll(".*\"ID\":\"(\\w+)\".*", "$1");
    }
    String[] words = line.split(" ", 3);
    var request =
        HttpRequest.newBuilder(URI.create("http://" + URL + "/api/v0" + words[1]))
            .header("Content-Type", "application/json")
            .method(
                words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""));
    try {
      return client
          .send(request.build(), HttpResponse.BodyHandlers.ofString())
          .body()
          .replace('\n', ' ');
    } catch (IOException failure) {
      return "failed: " + failure.getMessage();
    }
  }
}
