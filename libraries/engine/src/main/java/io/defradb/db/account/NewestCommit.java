package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;

/**
 * The newest own commit of a withheld entry or of a collection's backlog. A copy of the store that
 * has it also has the earlier ones.
 *
 * @param reason the label of the entry's reason; {@link #PENDING} for a backlog
 * @param collection its name
 */
@PublicApi
public record NewestCommit(String reason, String collection, DocId docId, Cid cid) {
  /** Stands for the reason of a backlog. */
  public static final String PENDING = "";
}
