package io.defradb.embedded;

import io.defradb.objects.ObjectStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tests of a subclass on an embedded database. The node's tests override {@link #open} to
 * run them on a client, too.
 */
public abstract class ObjectStoreTests {
  protected ObjectStore store;
  private Backend backend;

  /** An open store of objects, with access to its schema and to GraphQL. */
  public interface Backend extends AutoCloseable {
    ObjectStore store();

    void addSchema(String sdl) throws InterruptedException;

    /** Runs a request, and returns its data. */
    Object graphql(String request) throws InterruptedException;

    @Override
    void close();
  }

  private record Embedded(EmbeddedDatabase store) implements Backend {
    @Override
    public void addSchema(String sdl) {
      store.addSchema(sdl);
    }

    @Override
    public Object graphql(String request) {
      return store.execute(request).data();
    }

    @Override
    public void close() {
      store.close();
    }
  }

  protected Backend open(Path root) {
    return new Embedded(EmbeddedDatabase.builder().open());
  }

  @BeforeEach
  protected void openStore(@TempDir Path root) {
    backend = open(root);
    store = backend.store();
  }

  @AfterEach
  protected void closeStore() {
    backend.close();
  }

  protected void addSchema(String sdl) throws InterruptedException {
    backend.addSchema(sdl);
  }

  protected String graphql(String request) throws InterruptedException {
    return backend.graphql(request).toString();
  }
}
