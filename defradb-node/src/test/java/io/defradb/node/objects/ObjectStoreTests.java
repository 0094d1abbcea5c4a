package io.defradb.node.objects;

import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.objects.ObjectStore;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of a subclass on an embedded database, and on the client of a node. */
@ParameterizedClass(name = "remote: {0}")
@ValueSource(booleans = {false, true})
abstract class ObjectStoreTests {
  @Parameter boolean isRemote;
  ObjectStore store;
  private AutoCloseable owner;

  @BeforeEach
  void open(@TempDir Path root) {
    if (isRemote) {
      DefraNode node = DefraNode.start(TestNodes.inMemory(root));
      owner = node;
      store = DefraClient.connect("http://127.0.0.1:" + node.httpAddress().getPort());
    } else {
      EmbeddedDatabase database = EmbeddedDatabase.builder().open();
      owner = database;
      store = database;
    }
  }

  @AfterEach
  void close() throws Exception {
    owner.close();
  }

  void addSchema(String sdl) throws InterruptedException {
    if (store instanceof DefraClient client) {
      client.addSchema(sdl);
    } else {
      ((EmbeddedDatabase) store).addSchema(sdl);
    }
  }

  String graphql(String request) throws InterruptedException {
    return (store instanceof DefraClient client
            ? client.query(request, Map.of())
            : ((EmbeddedDatabase) store).execute(request).data())
        .toString();
  }
}
