package io.defradb.replication.service.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Syncs an embedded database with a peer that reaches its WebSocket through a reverse proxy. */
@Tag("slow")
class ProxiedPeersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final EmbeddedDatabase listening = open();
  private final EmbeddedDatabase dialling = open();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ServerSocket proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private volatile int port;

  ProxiedPeersTest() throws IOException {}

  private static EmbeddedDatabase open() {
    EmbeddedDatabase database = EmbeddedDatabase.builder().open();
    database.addSchema("type Note { text: String }");
    return database;
  }

  @AfterEach
  void close() throws IOException {
    listening.close();
    dialling.close();
    proxy.close();
    threads.shutdownNow();
  }

  private Void accept() throws IOException {
    while (true) {
      Socket client = proxy.accept();
      var unused = threads.submit(() -> forward(client));
    }
  }

  private long forward(Socket client) throws IOException {
    try (client;
        var server = new Socket(InetAddress.getLoopbackAddress(), port)) {
      InputStream request = client.getInputStream();
      for (int next = request.read(); next != '\n' && next >= 0; next = request.read()) {
        server.getOutputStream().write(next);
      }
      server
          .getOutputStream()
          .write("\nX-Forwarded-For: 192.0.2.7\r\n".getBytes(StandardCharsets.US_ASCII));
      var unused = threads.submit(() -> request.transferTo(server.getOutputStream()));
      return server.getInputStream().transferTo(client.getOutputStream());
    }
  }

  private Sync listen(String... admitted) {
    Sync sync =
        listening
            .sync()
            .listen("/ip4/127.0.0.1/tcp/0/ws")
            .admit(admitted)
            .pushAndPull("Note")
            .start();
    port = Integer.parseInt(sync.addresses().get(0).split("/", -1)[4]);
    return sync;
  }

  @Test
  void givenAProxiedPeer_whenItSyncs_thenBothSidesShowTheStepAndItWorksOnlyAfterIt()
      throws Exception {
    String secret = listening.collection("Note").create(Map.of("text", "secret"));
    String pushed = dialling.collection("Note").create(Map.of("text", "pushed"));
    Sync first = listen();
    var unused = threads.submit(this::accept);
    Sync second =
        dialling
            .sync()
            .with("/ip4/127.0.0.1/tcp/" + proxy.getLocalPort() + "/ws")
            .pushAndPull("Note")
            .start();

    String step = "admit(\"" + second.peerId() + "\")";
    await().atMost(PATIENCE).until(() -> second.status().problems().toString().contains(step));
    await().atMost(PATIENCE).until(() -> first.status().warnings().toString().contains(step));
    assertThatThrownBy(() -> second.awaitSynced(Duration.ZERO)).hasMessageContaining(step);
    assertThat(dialling.collection("Note").get(secret)).isEmpty();
    assertThat(listening.collection("Note").get(pushed)).isEmpty();

    first.close();
    listen(second.peerId());
    second.awaitSynced(PATIENCE);
    assertThat(dialling.collection("Note").get(secret)).isPresent();
    assertThat(listening.collection("Note").get(pushed)).isPresent();
  }
}
