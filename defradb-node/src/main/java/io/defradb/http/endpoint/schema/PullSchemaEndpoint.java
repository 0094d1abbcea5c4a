package io.defradb.http.endpoint.schema;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.SchemaImport;
import io.defradb.ddl.SchemaOffer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.SchemaKeywords;
import io.defradb.json.Selector;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/pull}, which imports the types of a peer, or the
 * definitions that the caller has read from another node.
 *
 * @param replication {@code null} without peers
 */
record PullSchemaEndpoint(SchemaImport schemaImport, @Nullable Replication replication)
    implements Endpoint {
  private record PullSchemaRequest(
      @JsonProperty("Info") @Nullable PeerInfo peer,
      @JsonProperty("Definitions")
          @SchemaKeywords("{\"items\":{\"$ref\":\"#/components/schemas/collection_definition\"}}")
          @Nullable List<ObjectNode> definitions,
      @JsonProperty("Collections") @Selector List<String> collections,
      @JsonProperty("MoveDocuments") boolean moveDocuments) {}

  private record Pulled(
      @JsonProperty("Collections") List<SchemaImport.Change> collections,
      @JsonProperty("Omitted") List<String> omitted) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema/pull",
            "pull_schema",
            SchemaEndpoints.TAG,
            "Take types from another node, with their versions and IDs")
        .jsonBody(PullSchemaRequest.class)
        .answers(Pulled.class);
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    PullSchemaRequest body = call.bodyJson(PullSchemaRequest.class);
    if ((body.peer() == null) == (body.definitions() == null)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "give either Info or Definitions");
    }
    var request =
        new SchemaImport.Request(body.collections(), body.moveDocuments(), call.principal());
    if (body.definitions() != null) {
      JsonNode definitions = JsonNodeFactory.instance.arrayNode().addAll(body.definitions());
      SchemaImport.Result result =
          schemaImport.apply(SchemaOffer.read(definitions, List.of()), request);
      if (replication != null) {
        replication.forget(result.droppedIds());
      }
      return response(result);
    }
    if (replication == null) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "p2p network is disabled: pull from the URL of the other node");
    }
    return new Response.Async(
        replication
            .pullSchema(Objects.requireNonNull(body.peer()), request)
            .thenApply(PullSchemaEndpoint::response));
  }

  private static Response response(SchemaImport.Result result) {

    List<String> omitted = new ArrayList<>(result.omitted());
    result
        .keptDefaults()
        .forEach(field ->
            omitted.add(
                "the default of "
                    + field
                    + ", because this node has its own: change it with `schema apply`"));
    for (SchemaImport.Change change : result.collections()) {

      if (change.outcome() == SchemaImport.Outcome.REPLACED) {
        omitted.add(
            "replicators and peer subscriptions of the former "
                + change.name()
                + ": set them again");
      }
    }
    return Response.json(new Pulled(result.collections(), omitted));
  }
}
