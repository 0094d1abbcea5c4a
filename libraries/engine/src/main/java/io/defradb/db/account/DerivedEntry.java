package io.defradb.db.account;

import io.defradb.document.DocId;
import java.util.List;

/**
 * An entry of the account that is computed from the log or from other records. Only its
 * acknowledgement is stored.
 *
 * @param docIds the first {@link NoticeStore#NAMED_MAX} of the documents; others are left out
 * @param lastSeq the log position of the newest of their changes; 0 if they are not in the log
 */
public record DerivedEntry(
    Notice reason, String collection, long count, List<DocId> docIds, long lastSeq) {
  public DerivedEntry {
    docIds = docIds.stream().limit(NoticeStore.NAMED_MAX).toList();
  }
}
