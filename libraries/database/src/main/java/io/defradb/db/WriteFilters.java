package io.defradb.db;

import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Limits the documents that the commits of one delivery from a peer may change. */
public interface WriteFilters {
  /** Returns the newest delivered commit. A long history below it takes several transactions. */
  Cid tip();

  /**
   * Returns the filter of a commit's author; empty if the author may write every document.
   *
   * @param origin how the commit has reached this node; {@code null} = by this delivery
   * @param signer a DID; {@code null} if the commit is not signed
   */
  Optional<WriteFilter> of(
      CollectionVersion collection, @Nullable Origin origin, @Nullable String signer);

  /** Returns the error that rejects the delivery because of a document. */
  DefraException reject(CollectionVersion collection, DocId docId);
}
