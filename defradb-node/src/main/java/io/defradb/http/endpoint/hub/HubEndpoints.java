package io.defradb.http.endpoint.hub;

import io.defradb.db.Database;
import io.defradb.db.feed.FeedMarks;
import io.defradb.http.Endpoint;
import io.defradb.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the HTTP endpoints for connectors that fail over between hubs. */
public final class HubEndpoints {
  private HubEndpoints() {}

  /** Returns the endpoints. {@code replication} is {@code null} without peers. */
  public static List<Endpoint> all(
      FeedMarks marks, Database database, @Nullable Replication replication) {
    return List.of(
        new ReplicasEndpoint(database, replication),
        new LocateCommitsEndpoint(marks),
        new ListMarksEndpoint(marks),
        new AddMarksEndpoint(marks));
  }
}
