package io.defradb.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.api.PublicApi;
import io.defradb.objects.ObjectStore;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.collection.MappedStore;
import io.defradb.objects.spi.ThreadTransaction;
import java.net.http.HttpRequest;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of one DefraDB node, with typed collections and transactions in addition to the requests
 * of {@link NodeClient}. Safe for use by many threads; interruptible.
 */
@PublicApi
public final class DefraClient extends NodeClient implements ObjectStore, AutoCloseable {
  private final OpenReaders readers = new OpenReaders();
  private final ThreadTransaction<RemoteTransaction> transactions = new ThreadTransaction<>();

  public DefraClient(ClientSettings settings) {
    super(settings);
  }

  /** Returns an anonymous client of the node at a URL, such as {@code http://localhost:9181}. */
  public static DefraClient connect(String url) {
    return new DefraClient(ClientSettings.anonymous(url));
  }

  @Override
  public <T> TypedCollection<T> collection(Class<T> type) {
    return objects().collection(type);
  }

  @Override
  public <T> TypedCollection<T> collection(Class<T> type, ObjectMapper mapper) {
    return objects().collection(type, mapper);
  }

  @Override
  public <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work) {
    return objects().inTransaction(work);
  }

  /**
   * Ends the live queries and conflict listeners of this client, and rejects new ones. A client
   * without them need not be closed.
   */
  @Override
  public void close() {
    readers.close();
  }

  OpenReaders readers() {
    return readers;
  }

  ThreadTransaction<RemoteTransaction> transactions() {
    return transactions;
  }

  private ObjectStore objects() {
    return new MappedStore(new RemoteDocuments(this, null));
  }

  /** Sends a request and returns the unparsed body. */
  byte[] call(
      @Nullable RemoteTransaction transaction, String method, String path, byte @Nullable [] body)
      throws InterruptedException {
    return receive(transaction, method, API + path, body, this::successBody);
  }

  @Override
  <T> T receive(String method, String path, byte @Nullable [] body, AnswerReader<T> reader)
      throws InterruptedException {
    return receive(transactions.current(), method, path, body, reader);
  }

  /** Sends a request, in a transaction if there is one that includes it. */
  private <T> T receive(
      @Nullable RemoteTransaction transaction,
      String method,
      String path,
      byte @Nullable [] body,
      AnswerReader<T> reader)
      throws InterruptedException {
    HttpRequest request = request(method, path, body);
    if (transaction == null || !transaction.includes(method, path)) {
      return receive(request, reader);
    }
    return receive(
        HttpRequest.newBuilder(request, (name, value) -> true)
            .header(RemoteTransaction.HEADER, transaction.id())
            .build(),
        (head, answer) -> {
          if (head.statusCode() / 100 == 2) {
            transaction.noteSuccess(method, path, body);
          }
          return reader.read(head, answer);
        });
  }
}
