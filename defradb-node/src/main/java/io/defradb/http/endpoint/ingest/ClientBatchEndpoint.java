package io.defradb.http.endpoint.ingest;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.db.ingest.ClientIngest;
import io.defradb.db.ingest.ClientResult;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/ingest/client}, which applies the writes that a client has
 * made offline exactly once. It needs no permission, because callers reach only their own clients.
 */
public final class ClientBatchEndpoint implements Endpoint {
  private static final int BODY_BYTES_MAX = 16 * 1024 * 1024;

  private final ClientIngest ingest;

  private record Results(String user, List<Result> results) {}

  private record Result(
      @JsonProperty("docID") @Nullable String docId,
      @Nullable List<String> conflicts,
      @Nullable String code,
      @Nullable String error) {
    static Result of(ClientResult result) {
      return switch (result) {
        case ClientResult.Applied it -> new Result(it.docId(), it.conflicts(), null, null);
        case ClientResult.Rejected it -> new Result(null, null, it.code(), it.message());
      };
    }
  }

  public ClientBatchEndpoint(ClientIngest ingest) {
    this.ingest = ingest;
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.POST,
            "/ingest/client",
            "ingest_client",
            "ingest",
            "Apply the writes of an offline client exactly once")
        .jsonBody(BatchBodies.OfflineBatch.class)
        .answers(Results.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    if (call.hasTransaction()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "ingest uses its own transaction: omit x-defradb-tx");
    }
    byte[] body = call.body();
    if (body.length > BODY_BYTES_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "batch is too large", "Bytes", body.length, "Max", BODY_BYTES_MAX);
    }
    List<ClientResult> results = ingest.apply(ClientBatchParser.parse(body), call.principal());
    return Response.json(
        new Results(call.principal().did(), results.stream().map(Result::of).toList()));
  }
}
