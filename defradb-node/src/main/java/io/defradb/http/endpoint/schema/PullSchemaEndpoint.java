package io.defradb.http.endpoint.schema;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.SchemaImport;
import io.defradb.ddl.SchemaOffer;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.http.endpoint.p2p.PeerJson;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.json.JsonType.ListOf;
import io.defradb.replication.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/pull}, which imports the types of a peer, or the
 * definitions that the caller has read from another node.
 *
 * @param replication {@code null} without peers
 */
record PullSchemaEndpoint(SchemaImport schemaImport, @Nullable Replication replication)
    implements Endpoint {
  private static final JsonShape BODY =
      PeerJson.withPeer(JsonShape.of("http.pullSchemaRequest"))
          .with(
              "Definitions",
              new ListOf(new JsonType.Described(SharedSchema.COLLECTION_DEFINITION.one())))
          .texts("Collections")
          .flag("MoveDocuments")
          .selecting("Collections");

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema/pull",
            "pull_schema",
            SchemaEndpoints.TAG,
            "Take types from another node, with their versions and IDs")
        .jsonBody(BODY)
        .answers(
            """
            {"type":"object","properties":{"Omitted":{"type":"array","items":{"type":"string"}},
             "Collections":{"type":"array","items":{"type":"object","properties":{
             "Name":{"type":"string"},"CollectionID":{"type":"string"},"VersionID":{"type":"string"},
             "Outcome":{"type":"string","enum":["added","extended","unchanged","replaced"]},
             "MovedDocuments":{"type":"integer"}}}}}}\
            """);
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    JsonMembers body = call.bodyJson(BODY);
    if (body.isSet("Info") == body.isSet("Definitions")) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "give either Info or Definitions");
    }
    var request =
        new SchemaImport.Request(
            body.texts("Collections"), body.flag("MoveDocuments"), call.principal());
    if (body.isSet("Definitions")) {
      SchemaImport.Result result =
          schemaImport.apply(SchemaOffer.read(body.get("Definitions"), List.of()), request);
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
            .pullSchema(PeerJson.peer(body), request)
            .thenApply(PullSchemaEndpoint::response));
  }

  private static Response response(SchemaImport.Result result) {
    var json = new JsonWriter().beginObject().name("Collections").beginArray();
    List<String> omitted = new ArrayList<>(result.omitted());
    result
        .keptDefaults()
        .forEach(field ->
            omitted.add(
                "the default of "
                    + field
                    + ", because this node has its own: change it with `schema apply`"));
    for (SchemaImport.Change change : result.collections()) {
      json.beginObject().name("Name").string(change.name());
      json.name("CollectionID").string(change.collectionId());
      json.name("VersionID").string(change.versionId());
      json.name("Outcome").string(change.outcome().name().toLowerCase(Locale.ROOT));
      json.name("MovedDocuments").number(change.movedDocuments()).endObject();
      if (change.outcome() == SchemaImport.Outcome.REPLACED) {
        omitted.add(
            "replicators and peer subscriptions of the former "
                + change.name()
                + ": set them again");
      }
    }
    json.endArray().name("Omitted").beginArray();
    omitted.forEach(json::string);
    return Response.json(json.endArray().endObject());
  }
}
