package io.defradb.http.endpoint.erasure;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.Erasures;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.FilterText;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.LocalAdministration;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.libp2p.peer.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Defines the endpoints below {@code /api/v0/erasure}. */
public final class ErasureEndpoints {
  /** Limits the workers that scan a collection or remove documents. */
  private static final int RUNNING_MAX = 4;

  private static final int PAGE = 100;
  private static final String TEXT = "{\"type\":\"string\"}";
  private static final JsonShape BY_IDS =
      JsonShape.of("selection").text("collection").texts("docIDs").requiring("collection");
  private static final JsonShape SELECTION =
      BY_IDS.with("filter", JsonShape.OBJECT_OR_TEXT).selecting("filter");

  private final Erasures erasures;
  private final Semaphore running = new Semaphore(RUNNING_MAX);

  private record Route(Operation operation, Function<HttpCall, Response> handler)
      implements Endpoint {
    @Override
    public Response handle(HttpCall call) {
      if (!LocalAdministration.isAllowed(call, Permission.DOCUMENT_ERASE)) {
        throw new DefraException(
            ErrorCode.FORBIDDEN,
            "without node access control, only programs on the node's machine may erase: run the"
                + " command there, or start the node with --node-acp-enable true --identity FILE");
      }
      call.requireNoTransaction();
      return handler.apply(call);
    }
  }

  public ErasureEndpoints(Erasures erasures) {
    this.erasures = erasures;
  }

  public List<Endpoint> all() {
    return List.of(
        limited(
            operation(Method.POST, "/preview", "preview", "Show what an erasure would remove")
                .jsonBody(SELECTION)
                .answers(ErasureJson.PREVIEW),
            this::preview),
        limited(
            operation(Method.POST, "/orders", "order", "Erase documents from all nodes")
                .query(
                    "force", "Also name documents that this node lacks", "{\"type\":\"boolean\"}")
                .jsonBody(BY_IDS)
                .answers(ErasureJson.STATUS),
            this::order),
        limited(
            operation(Method.GET, "/orders", "list", "List up to 100 orders, sorted by ID")
                .queryOrEmpty("after", "The last order of the previous page")
                .answers("{\"type\":\"array\",\"items\":" + ErasureJson.STATUS + "}"),
            this::list),
        new Route(
            ofOrder("", "status", "Show which nodes have confirmed an order")
                .answers(ErasureJson.STATUS),
            call -> Response.json(status(erasures.status(call.pathParameter("id"))))),
        new Route(
            ofOrder("/export", "export", "Return an order with its DocIDs")
                .answers(ErasureBody.ORDER.schema()),
            call -> Response.json(ErasureJson.order(erasures.export(call.pathParameter("id"))))),
        limited(
            operation(Method.POST, "/import", "import", "Carry out an exported order")
                .jsonBody(ErasureBody.ORDER)
                .answers(ErasureJson.STATUS),
            call -> status(erasures.repeat(ErasureBody.order(call.bodyJson()), call.principal()))),
        new Route(
            operation(Method.GET, "/peers", "peers", "List the trusted and the known peers")
                .answers(ErasureJson.PEERS),
            call -> Response.json(ErasureJson.peers(erasures.peers()))),
        new Route(
            ofPeer(Method.PUT, "trust", "Accept all orders of a peer"),
            call -> {
              erasures.trust(peer(call));
              return Response.empty();
            }),
        new Route(
            ofPeer(Method.DELETE, "forget", "Stop trusting a peer and waiting for its receipts"),
            call -> {
              erasures.forget(peer(call));
              return Response.empty();
            }));
  }

  private static Operation operation(Method method, String path, String id, String summary) {
    return Operation.guarded(
            Permission.DOCUMENT_ERASE,
            method,
            "/erasure" + path,
            "erasure_" + id,
            "erasure",
            summary)
        .codedErrors();
  }

  private static Operation ofOrder(String path, String id, String summary) {
    return operation(Method.GET, "/orders/{id}" + path, id, summary)
        .pathParameter("id", "ID of the order", TEXT);
  }

  private static Operation ofPeer(Method method, String id, String summary) {
    return operation(method, "/peers/{peer}", id, summary).pathParameter("peer", "Peer ID", TEXT);
  }

  private static String peer(HttpCall call) {
    return PeerId.parse(call.pathParameter("peer")).toString();
  }

  private Route limited(Operation operation, Function<HttpCall, JsonWriter> handler) {
    return new Route(
        operation,
        call -> {
          if (!running.tryAcquire()) {
            throw new DefraException(ErrorCode.BUSY, "too many erasures are running, try again");
          }
          try {
            return Response.json(handler.apply(call));
          } finally {
            running.release();
          }
        });
  }

  private JsonWriter preview(HttpCall call) {
    var body = ErasureBody.of(call.bodyJson(), SELECTION);
    String collection = body.text("collection");
    if (body.json().has("filter") == body.json().has("docIDs")) {
      throw ErasureBody.invalid("select the documents either by docIDs or by a filter");
    }
    return ErasureJson.preview(
        body.json().has("filter")
            ? erasures.preview(
                collection, FilterText.toJson(body.json().get("filter")), call.principal())
            : erasures.preview(collection, body.docIds(), call.principal()));
  }

  private JsonWriter order(HttpCall call) {
    var body = ErasureBody.of(call.bodyJson(), BY_IDS);
    return status(
        erasures.order(
            body.text("collection"), body.docIds(), call.principal(), call.queryFlag("force")));
  }

  private JsonWriter list(HttpCall call) {
    var json = new JsonWriter().beginArray();
    erasures
        .list(Objects.requireNonNullElse(call.query("after"), ""), PAGE)
        .forEach(status -> ErasureJson.status(json, status, false));
    return json.endArray();
  }

  private static JsonWriter status(ErasureStatus status) {
    return ErasureJson.status(new JsonWriter(), status, true);
  }
}
