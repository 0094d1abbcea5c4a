package app;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Stores a document, syncs it, and prints the responses of its controller and the actuator. */
@SpringBootApplication
@RestController
public class Main {
  @GetMapping("/lakes")
  Object lakes(@Value("${hub}") String hub) throws InterruptedException {
    return new DefraClient(ClientSettings.anonymous(hub)).graphql("{ Lake { name } }", Map.of());
  }

  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(Main.class, args)) {
      var database = context.getBean(EmbeddedDatabase.class);
      context.getBean(Sync.class).awaitSynced(Duration.ofMinutes(1));
      String lake = context.getEnvironment().getProperty("lake");
      database.collection("Lake").create(Map.of("name", lake));
      context.getBean(Sync.class).awaitSynced(Duration.ofMinutes(1));
      String port = context.getEnvironment().getProperty("local.server.port");
      for (String path :
          List.of("lakes", "actuator/health/defradb", "actuator/metrics/defradb.sync.peers")) {
        var url = URI.create("http://127.0.0.1:" + port + "/" + path).toURL();
        try (var response = url.openStream()) {
          response.transferTo(System.out);
        }
      }
    }
  }
}
