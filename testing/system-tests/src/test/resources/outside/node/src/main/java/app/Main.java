package app;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import io.defradb.objects.Id;
import java.util.List;

/**
 * Stores an object, and requests the pages of a node that need classes and resources of other jars.
 */
public class Main {
  record Lake(@Id String name) {}

  public static void main(String[] args) throws Exception {
    try (var node = DefraNode.builder().withConsole().start()) {
      var client = new DefraClient(ClientSettings.anonymous(node.url().toString()));
      var lakes = client.collection(Lake.class);
      lakes.save(new Lake("Baikal"));
      System.out.println(lakes.get("Baikal"));
      for (String path : List.of("/metrics", "/console/main.js", "/console/react.js")) {
        System.out.println(path + " " + client.exchange("GET", path, null).status());
      }
    }
  }
}
