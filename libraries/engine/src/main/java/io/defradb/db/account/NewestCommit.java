package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * The newest own commit of a withheld entry or of a collection's backlog. A copy of the store that
 * has it also has the earlier ones.
 *
 * @param reason the label of the entry's reason; {@link #PENDING} for a backlog
 * @param collection its name
 * @param ownHeads all own heads in a hub's backlog, which also has its devices' documents; empty if
 *     there are more than {@value #HEADS_MAX}, or if they are unknown
 */
@PublicApi
public record NewestCommit(
    String reason, String collection, DocId docId, Cid cid, List<Cid> ownHeads) {
  /** Stands for the reason of a backlog. */
  public static final String PENDING = "";

  /** The largest number of {@link #ownHeads}. */
  public static final int HEADS_MAX = 8;

  /** Copies the list. */
  public NewestCommit {
    ownHeads = List.copyOf(ownHeads);
  }
}
