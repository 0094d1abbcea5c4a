package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Publication;
import io.defradb.db.feed.Publications;
import io.defradb.db.txn.StoreDatabase;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Issues this node's receipts again when the topics that they wait for have changed, so that the
 * status at other nodes follows this node's connectors. Thread-safe.
 */
final class ReceiptRenewal {
  private static final int PAGE = 100;

  private final StoreDatabase database;
  private final InstantSource clock;

  /** The IDs of the orders whose receipts have unsettled topics. */
  private final Set<String> unsettled = new TreeSet<>();

  private List<Publication> examined = List.of();

  ReceiptRenewal(StoreDatabase database, InstantSource clock) {
    this.database = database;
    this.clock = clock;
  }

  /** Follows the topics of a new receipt. */
  synchronized void watch(Receipt receipt) {
    if (!receipt.unsettledTopics().isEmpty()) {
      unsettled.add(receipt.orderId());
    }
  }

  /** Renews the outdated receipts, and returns whether there were any. */
  synchronized boolean run() {
    List<Publication> current;
    List<Receipt> renewed = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      var records = new ErasureRecords(transaction.local());
      current = records.orders().isEmpty() ? List.of() : Publications.all(transaction.local());
      if (current.equals(examined)) {
        return false;
      }
      if (Publications.haveOnlyAdvanced(examined, current)) {
        List.copyOf(unsettled)
            .forEach(id -> examine(transaction, records.order(id).orElseThrow().order(), renewed));
      } else {
        for (List<AcceptedOrder> page = records.ordersAfter("", PAGE);
            !page.isEmpty();
            page = records.ordersAfter(page.getLast().order().id(), PAGE)) {
          page.forEach(stored -> examine(transaction, stored.order(), renewed));
        }
      }
    }
    renewed.forEach(this::store);
    examined = current;
    return !renewed.isEmpty();
  }

  private void examine(Transaction transaction, ErasureOrder order, List<Receipt> renewed) {
    Receipt issued = new ErasureRecords(transaction.local()).receipt(order.id(), "").orElse(null);
    if (issued == null) {
      return;
    }
    Receipt next = issued.withTopics(TopicReceipt.of(transaction, order), clock.instant());
    if (next.replaces(issued)) {
      renewed.add(next);
    } else if (issued.unsettledTopics().isEmpty()) {
      unsettled.remove(order.id());
    }
    watch(next);
  }

  private void store(Receipt receipt) {
    database.remove(removal -> {
      new ErasureRecords(removal.transaction().local())
          .putReceipt(receipt.orderId(), Signed.own(receipt.encode()));
      return true;
    });
  }
}
