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
import io.defradb.json.Required;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code PUT /api/v0/ingest/positions}, by which a sink connector keeps the
 * positions of several hubs in step.
 */
record MovePositionEndpoint(Ingest ingest) implements Endpoint {

  private record PositionRequest(
      @Required String move,
      String feedId,
      @Required String sink,
      String clusterId,
      @Required String topic,
      String topicId,
      @Required @Nullable Long partition,
      @Required @Nullable Long offset,
      String digest) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_INGEST,
            Method.PUT,
            "/ingest/positions",
            "ingest_position_put",
            "ingest",
            "Move the stored position of a partition between hubs")
        .jsonBody(PositionRequest.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    PositionRequest body = call.bodyJson(PositionRequest.class);
    if (body.sink().isEmpty()
        || body.topic().isEmpty()
        || body.partition() == null
        || body.partition().intValue() < 0
        || body.offset() == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "sink, topic, partition and offset are required");
    }
    var partition =
        new SourcePartition(
            body.sink(),
            body.clusterId(),
            body.topic(),
            body.topicId(),
            body.partition().intValue());
    ingest.move(
        new PositionMove(kind(body.move()), partition, body.offset(), body.digest()),
        body.feedId());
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
