package io.defradb.replication.protocol.rights;

import io.defradb.cache.LruMap;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.logging.Loggers;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Warns of documents whose rights are unknown: in the status, and once per peer and collection in
 * the log. Thread-safe.
 */
final class RightsWarnings {
  private static final Logger LOG = Loggers.get("net");
  private static final int REMEMBERED_MAX = 10_000;

  private final Warnings status;

  /** Whether the first examined document of each kind, peer and collection was affected. */
  private final Map<List<Object>, Boolean> examined = new LruMap<>(REMEMBERED_MAX);

  RightsWarnings(Warnings status) {
    this.status = status;
  }

  /**
   * Warns of a document for which {@code isAffected} returns true. If it returns false for the
   * first document of a kind, further documents are not examined.
   */
  void warn(
      Notice kind,
      String peerId,
      CollectionVersion collection,
      DocId docId,
      BooleanSupplier isAffected) {
    List<Object> key = List.of(kind, peerId, collection.collectionId());
    Boolean wasAffected;
    synchronized (examined) {
      wasAffected = examined.get(key);
    }
    boolean isWarned = (wasAffected == null || wasAffected) && isAffected.getAsBoolean();
    if (isWarned) {
      status.add(
          kind,
          collection.name(),
          docId.text(),
          kind == Notice.RIGHTS_CLOSED ? new Cure(Cure.Kind.OPENED) : Cure.NONE);
    }
    boolean isFirst;
    synchronized (examined) {
      isFirst = examined.putIfAbsent(key, isWarned) == null;
    }
    if (isFirst && isWarned) {
      LOG.atWarn()
          .addKeyValue("Peer", peerId)
          .addKeyValue("Collection", collection.name())
          .addKeyValue("DocID", docId)
          .log(kind.detail());
    }
  }
}
