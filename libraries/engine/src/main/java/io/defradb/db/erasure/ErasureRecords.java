package io.defradb.db.erasure;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes orders and receipts in a transaction. The layout is in {@code
 * docs/formats/erasure.md}.
 */
public record ErasureRecords(LocalState local) {
  private static final LocalTable<String, AcceptedOrder> ORDERS =
      LocalTable.of(
          RecordKind.ERASURE_ORDER,
          'o',
          Codec.UTF8,
          new Codec<>(AcceptedOrder::write, AcceptedOrder::read));
  private static final LocalTable<String, Boolean> WAITING =
      LocalTable.of(RecordKind.ERASURE_ORDER, 'w', Codec.UTF8, Codec.EMPTY);
  private static final LocalTable<String, Long> APPLIED =
      LocalTable.of(RecordKind.ERASURE_ORDER, 'a', Codec.UTF8, Codec.VARINT);
  private static final LocalTable<String, List<String>> HOLDERS =
      LocalTable.of(RecordKind.ERASURE_ORDER, 'h', Codec.UTF8, Codec.TEXTS);

  /** By the ID of the order and the signer. */
  private static final GroupedTable<String, String, Signed> RECEIPTS =
      GroupedTable.of(
          RecordKind.ERASURE_RECEIPT,
          Codec.UTF8,
          Codec.UTF8,
          new Codec<>(Signed::write, Signed::read));

  /** Returns the journal whose records are {@link AcceptedOrder}s. */
  public Journal orders() {
    return new Journal(local, 'O');
  }

  /** Returns the journal whose records are {@link Signed} receipts. */
  public Journal receipts() {
    return new Journal(local, 'R');
  }

  public Optional<AcceptedOrder> order(String id) {
    return ORDERS.get(local, id);
  }

  /** Returns the orders whose IDs follow {@code after}, sorted by ID. */
  List<AcceptedOrder> ordersAfter(String after, int max) {
    return List.copyOf(ORDERS.page(local, after, max).values());
  }

  /** Stores an order as work that remains to be done. */
  void putOrder(String id, AcceptedOrder order) {
    orders().put(ORDERS, id, order);
    WAITING.put(local, id, true);
    APPLIED.delete(local, id);
  }

  /** Returns the IDs of the nodes that may have had an order's documents; empty if any may. */
  Optional<Set<String>> holders(String id) {
    return HOLDERS.get(local, id).map(TreeSet::new);
  }

  /** Stores the {@link #holders}; {@code null} = any node. */
  void setHolders(String id, @Nullable Set<String> holders) {
    if (holders == null) {
      HOLDERS.delete(local, id);
    } else {
      HOLDERS.put(local, id, List.copyOf(holders));
    }
  }

  /** Returns the IDs of the orders that this node has not completed. */
  List<String> waiting(int max) {
    return WAITING.keys(local, null, max);
  }

  boolean isWaiting(String id) {
    return WAITING.contains(local, id);
  }

  /** Returns the end of the log at the time when the documents had left the queries. */
  Optional<Long> appliedSeq(String id) {
    return APPLIED.get(local, id);
  }

  void setApplied(String id, long seq) {
    APPLIED.put(local, id, seq);
  }

  /** Stores the receipt of this node, which ends the work on an order. */
  void complete(Receipt receipt) {
    putReceipt(receipt.orderId(), Signed.own(receipt.encode()));
    WAITING.delete(local, receipt.orderId());
  }

  /** Returns the receipt of a node; {@code signer} is empty for this node. */
  Optional<Receipt> receipt(String id, String signer) {
    return RECEIPTS.of(id).get(local, signer).map(it -> Receipt.decode(it.payload()));
  }

  List<Signed> receipts(String id) {
    return RECEIPTS.of(id).values(local);
  }

  int countReceipts(String id) {
    return RECEIPTS.of(id).count(local);
  }

  void putReceipt(String id, Signed receipt) {
    receipts().put(RECEIPTS.of(id), receipt.signer(), receipt);
  }
}
