package io.defradb.db.merge;

import io.defradb.db.CommitReader;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * Records this node's writes as lost when a deletion arrives whose author had not seen them, and
 * ends that report when the deletion follows all writes.
 */
final class DeletedWrites {
  private DeletedWrites() {}

  /**
   * Examines a document that a merge has deleted.
   *
   * @param heads its heads afterwards
   * @param isReturning whether its evicted history returns, so that other branches may still follow
   */
  static void record(
      CommitReader commits,
      NoticeStore store,
      CollectionVersion collection,
      DocId docId,
      List<Cid> heads,
      boolean isReturning) {
    var own = new OwnCommits(commits);
    List<DocId> document = List.of(docId);
    if (heads.size() == 1) {
      // A peer cannot tell a relayed write without a signature from an equal write of another node.
      if (!isReturning) {
        store.resolve(Notice.DELETED_DOCUMENT, collection.name(), document);
      }
      return;
    }
    Cid head = own.ownHead(heads).orElse(null);
    if (head != null) {
      boolean isNew = own.isCreationUnseen(head, heads);
      // The response to a push may have recorded the loss already, with less knowledge.
      store.resolve(
          isNew ? Notice.DELETED_DOCUMENT : Notice.DELETED_ID, collection.name(), document);
      store.add(isNew ? Notice.DELETED_ID : Notice.DELETED_DOCUMENT, collection.name(), document);
    }
  }
}
