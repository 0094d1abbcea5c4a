package io.defradb.client;

import io.defradb.objects.spi.TransactionScope;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An open transaction of a node, which decides the requests that take part in it. */
record RemoteTransaction(String id, TransactionScope scope) {
  static final String HEADER = "x-defradb-tx";

  /** The routes that read documents and types. Other reads, such as the feed, are independent. */
  private static final Pattern DATA_ROUTE =
      Pattern.compile("/api/v\\d+/(collections|graphql|indexes|schema)\\b.*");

  /** Returns whether a request takes part. The node rejects writes that it cannot roll back. */
  boolean includes(String method, String path) {
    return !method.equals("GET") || DATA_ROUTE.matcher(path).matches();
  }

  /** Records a request of the transaction that has succeeded. */
  void noteSuccess(String method, String path, byte @Nullable [] body) {
    boolean isQuery =
        path.endsWith("/graphql")
            && body != null
            && !new String(body, StandardCharsets.UTF_8).contains("mutation");
    if (!method.equals("GET") && !isQuery) {
      scope.noteWrite();
    }
  }
}
