package io.defradb.http.endpoint.ingest;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.ingest.Ingest;
import io.defradb.db.ingest.PositionMove;
import io.defradb.db.ingest.SourcePartition;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import java.util.stream.Stream;

/**
 * The HTTP endpoint {@code PUT /api/v0/ingest/positions}, by which a sink connector keeps the
 * positions of several hubs in step.
 */
final class MovePositionEndpoint implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.positionRequest")
          .text("move")
          .text("feedId")
          .text("sink")
          .text("clusterId")
          .text("topic")
          .text("topicId")
          .integer("partition")
          .integer("offset")
          .text("digest");

  private final Ingest ingest;

  MovePositionEndpoint(Ingest ingest) {
    this.ingest = ingest;
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_INGEST,
            Method.PUT,
            "/ingest/positions",
            "ingest_position_put",
            "ingest",
            "Move the stored position of a partition between hubs")
        .jsonBody(SHAPE.requiring("move", "sink", "topic", "partition", "offset"))
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    JsonMembers body = call.bodyJson(SHAPE);
    if (body.text("sink").isEmpty()
        || body.text("topic").isEmpty()
        || !body.isSet("partition")
        || body.integer("partition") < 0
        || !body.isSet("offset")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "sink, topic, partition and offset are required");
    }
    var partition =
        new SourcePartition(
            body.text("sink"),
            body.text("clusterId"),
            body.text("topic"),
            body.text("topicId"),
            body.integer("partition"));
    ingest.move(
        new PositionMove(
            kind(body.text("move")), partition, body.longInteger("offset"), body.text("digest")),
        body.text("feedId"));
    return Response.empty();
  }

  private static PositionMove.Kind kind(String text) {
    return Stream.of(PositionMove.Kind.values())
        .filter(kind -> kind.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () -> new DefraException(ErrorCode.INVALID_ARGUMENT, "unknown move", "Move", text));
  }
}
