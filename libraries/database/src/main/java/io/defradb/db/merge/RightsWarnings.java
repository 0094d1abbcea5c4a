package io.defradb.db.merge;

import io.defradb.cache.LruMap;
import io.defradb.document.DocId;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** Warns of documents whose rights are unknown, once per peer and collection. Thread-safe. */
public final class RightsWarnings {
  private static final Logger LOG = Loggers.get("net");
  private static final int REMEMBERED_MAX = 10_000;

  private final Map<List<Object>, Boolean> examined = new LruMap<>(REMEMBERED_MAX);

  /** The state of a document whose commits a peer has delivered. */
  public enum Kind {
    CLOSED("Received documents without their rights. They are closed until these arrive"),
    PUBLIC(
        "Received documents from a peer that does not say whether they are protected. They are public on this node"),
    STORED(
        "Stored documents of a collection with a policy came without their rights. They are public on this node");

    private final String message;

    Kind(String message) {
      this.message = message;
    }
  }

  /** Logs the first document of a kind, unless {@code isAffected} returns false for it. */
  public void warn(
      Kind kind,
      String peerId,
      CollectionVersion collection,
      DocId docId,
      BooleanSupplier isAffected) {
    synchronized (examined) {
      if (examined.put(List.of(kind, peerId, collection.collectionId()), true) != null) {
        return;
      }
    }
    if (isAffected.getAsBoolean()) {
      LOG.atWarn()
          .addKeyValue("Peer", peerId)
          .addKeyValue("Collection", collection.name())
          .addKeyValue("DocID", docId)
          .log(kind.message);
    }
  }
}
