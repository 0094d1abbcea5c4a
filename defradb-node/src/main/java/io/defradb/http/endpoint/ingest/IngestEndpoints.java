package io.defradb.http.endpoint.ingest;

import io.defradb.db.ingest.Ingest;
import io.defradb.http.Endpoint;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/ingest}, through which the Kafka sink connector and
 * similar clients write records exactly once and manage their stored offsets.
 */
public final class IngestEndpoints {
  private IngestEndpoints() {}

  public static List<Endpoint> all(Ingest ingest) {
    return List.of(
        new ApplyBatchEndpoint(ingest),
        new ListPositionsEndpoint(ingest),
        new MovePositionEndpoint(ingest),
        new ForgetPositionEndpoint(ingest));
  }
}
