package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import java.util.List;

/**
 * Gives a restored store the erasures of a later state of that store. The documents leave the
 * queries at once, and the files when the node runs.
 */
public final class RestoredOrders {
  private static final int PAGE = 100;
  private static final int ERASED_AT_ONCE = 500;

  private RestoredOrders() {}

  /** Carries out the orders that a store lacks, and returns their number. */
  public static int copy(Transaction newer, StoreDatabase restored) {
    var records = new ErasureRecords(newer.local());
    int copied = 0;
    for (List<AcceptedOrder> page = records.ordersAfter("", PAGE);
        !page.isEmpty();
        page = records.ordersAfter(page.getLast().order().id(), PAGE)) {
      for (AcceptedOrder accepted : page) {
        if (restored.remove(removal -> store(records, accepted, removal.transaction()))) {
          erase(accepted, restored);
          copied++;
        }
      }
    }
    return copied;
  }

  private static boolean store(
      ErasureRecords newer, AcceptedOrder accepted, Transaction transaction) {
    String id = accepted.order().id();
    boolean isNew = OrderProcessor.store(transaction, accepted, newer.holders(id).orElse(null));
    if (isNew) {
      newer.receipts(id).stream()
          .filter(receipt -> !receipt.isOwn())
          .forEach(receipt -> new ErasureRecords(transaction.local()).putReceipt(id, receipt));
    }
    return isNew;
  }

  private static void erase(AcceptedOrder accepted, StoreDatabase restored) {
    ErasureOrder order = accepted.order();
    List<DocId> docIds = order.select(accepted.accepted());
    for (int from = 0; from < docIds.size(); from += ERASED_AT_ONCE) {
      List<DocId> some = docIds.subList(from, Math.min(docIds.size(), from + ERASED_AT_ONCE));
      restored.remove(removal -> {
        some.forEach(docId -> removal.erase(order.collectionId(), docId));
        return true;
      });
    }
  }
}
