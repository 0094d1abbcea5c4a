package io.defradb.db.apply;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Lists the collections that have reached their size limit. Thread-safe. */
public final class SizeLimits {
  private final Map<String, String> causes = new ConcurrentHashMap<>();

  /** Rejects the writes to a collection with a message. */
  public void setFull(String collectionId, String message) {
    causes.put(collectionId, message);
  }

  public void clear(String collectionId) {
    causes.remove(collectionId);
  }

  /** Returns why the writes to a collection are rejected; empty if they are accepted. */
  public String cause(String collectionId) {
    return causes.getOrDefault(collectionId, "");
  }

  /** Throws STORAGE_FULL if the collection is full. */
  public void requireRoom(CollectionVersion collection) {
    String cause = causes.get(collection.collectionId());
    if (cause != null) {
      throw new DefraException(ErrorCode.STORAGE_FULL, cause, "Collection", collection.name());
    }
  }
}
