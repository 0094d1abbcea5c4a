package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.record.CollectionDescription;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka source connector's cache of collection schema versions, which it fetches from the
 * DefraDB node by ID. Versions never change, so the node is queried once for each. Safe for use by
 * many threads; concurrent callers share one request.
 */
final class CollectionVersionCache {
  private static final int VERSIONS_MAX = 10_000;

  private final Supplier<NodeClient> client;
  private final Map<String, CollectionDescription> known = new HashMap<>();

  CollectionVersionCache(Supplier<NodeClient> client) {
    this.client = client;
  }

  synchronized CollectionDescription of(String versionId) {
    CollectionDescription description = known.get(versionId);
    if (description == null) {
      description = fetch(versionId);
      if (known.size() < VERSIONS_MAX) {
        known.put(versionId, description);
      }
    }
    return description;
  }

  /** Reads a version's logical types again, which can change without a new version. */
  synchronized CollectionDescription refresh(String versionId) {
    CollectionDescription description = of(versionId).withTypesOf(find(versionId).path("version"));
    known.replace(versionId, description);
    return description;
  }

  /** Returns the fields of a collection's active version; {@code null} if it does not exist. */
  @Nullable CollectionDescription active(String collection) throws InterruptedException {
    try {
      return CollectionDescription.parse(client.get().collection(collection).path("schema"), 1);
    } catch (DefraException e) {
      if (e.code() != ErrorCode.COLLECTION_NOT_FOUND) {
        throw e;
      }
      return null;
    }
  }

  private CollectionDescription fetch(String versionId) {
    JsonNode found = find(versionId);
    int ordinal = 1;
    JsonNode version = found.path("version");
    while (ordinal < VERSIONS_MAX
        && version.path("Sources").path(0).hasNonNull("SourceCollectionID")) {
      version =
          find(version.path("Sources").path(0).path("SourceCollectionID").asText()).path("version");
      ordinal++;
    }
    return CollectionDescription.parse(found.path("schema"), ordinal)
        .withTypesOf(found.path("version"));
  }

  private JsonNode find(String versionId) {
    try {
      JsonNode found =
          client.get().call("GET", "/collections?get_inactive=true&version_id=" + versionId, null);
      if (found.isEmpty()) {
        throw new DefraException(
            ErrorCode.SCHEMA_NOT_FOUND,
            "the node does not know a collection version",
            "VersionID",
            versionId);
      }
      return found.get(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted", e);
    }
  }
}
