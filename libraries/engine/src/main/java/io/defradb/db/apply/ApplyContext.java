package io.defradb.db.apply;

import io.defradb.db.Catalog;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.VersionNumbers;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bundles the transaction state needed to apply a commit to a document: write buffer, schema
 * catalog, indexes, clock and the list of new change log entries.
 *
 * @param blocks finds the stored blocks
 * @param commits receives the log entries, in order
 * @param user the principal that makes the changes; {@code null} = anonymous, or another node
 */
public record ApplyContext(
    Overlay overlay,
    Catalog catalog,
    VersionNumbers versionNumbers,
    BlockFinder blocks,
    DocumentIndexes indexes,
    InstantSource clock,
    Origin origin,
    CommitList commits,
    Markers markers,
    SizeLimits sizeLimits,
    @Nullable String user) {

  /** Returns the context for the changes of a user. */
  public ApplyContext withUser(String did) {
    return new ApplyContext(
        overlay,
        catalog,
        versionNumbers,
        blocks,
        indexes,
        clock,
        origin,
        commits,
        markers,
        sizeLimits,
        did);
  }

  /** Decodes the stored record of a document. */
  public DocumentRecord decode(DocId docId, byte[] record) {
    return DocumentRecord.decode(record, docId, versionNumbers);
  }

  int shortId(CollectionVersion collection) {
    return catalog.shortId(collection.collectionId());
  }

  /**
   * Creates an entry without sequence number and position in the transaction.
   *
   * @param op the effect of the commit on the document
   */
  LogEntry entry(
      LogEntry.Kind kind,
      LogEntry.Op op,
      Cid cid,
      @Nullable DocId docId,
      String versionId,
      List<String> fields,
      long height,
      List<Cid> parents,
      @Nullable String signer,
      boolean isDeleted,
      List<Conflict> conflicts) {
    return new LogEntry(
        0,
        0,
        0,
        kind,
        op,
        cid,
        docId,
        versionId,
        fields,
        height,
        parents,
        clock.instant(),
        origin,
        signer,
        isDeleted,
        false,
        conflicts,
        user);
  }
}
