package io.defradb.replication.gate.reader;

import io.defradb.crypto.Signer;
import io.defradb.db.erasure.AcceptedOrder;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.erasure.Signed;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.PeerView;
import java.util.ArrayList;
import java.util.List;

/** Reads one page of this node's journals for a peer. Not thread-safe. */
public final class JournalReader {
  /** A page ends after this size, so that usual pages pass the limit of a relay. */
  private static final int BYTES = 32 << 10;

  private final ErasureRecords records;
  private final boolean hasOrders;
  private final boolean hasReceipts;
  private final Signer key;
  private final List<AcceptedOrder> orders = new ArrayList<>();
  private final List<Signed> receipts = new ArrayList<>();
  private int bytes;

  public JournalReader(PeerView view, Signer key) {
    this.records = new ErasureRecords(view.transaction().local());
    this.hasOrders = view.getsOrders();
    this.hasReceipts = view.collectsReceipts();
    this.key = key;
  }

  /** Returns the position of a peer that has read everything. */
  public Bytes end() {
    if (!hasOrders) {
      return Bytes.EMPTY;
    }
    return position(records.orders().end(), hasReceipts ? records.receipts().end() : Bytes.EMPTY);
  }

  /** Reads the page after a position, which is empty at first. Throws CORRUPT. */
  public JournalPage read(Bytes after) {
    if (!hasOrders) {
      return new JournalPage(orders, receipts, after, true); // a later admission continues here
    }
    var in = new ByteSource(after.unsafeArray());
    Bytes inOrders = after.isEmpty() ? after : in.prefixed();
    Bytes inReceipts = after.isEmpty() || !hasReceipts ? Bytes.EMPTY : in.prefixed();
    inOrders = records.orders().read(inOrders, this::addOrder);
    if (hasReceipts && inOrders.equals(records.orders().end())) {
      inReceipts = records.receipts().read(inReceipts, this::addReceipt);
    }
    Bytes position = position(inOrders, inReceipts);
    return new JournalPage(orders, receipts, position, position.equals(end()));
  }

  private boolean addOrder(Bytes stored) {
    AcceptedOrder order = AcceptedOrder.read(new ByteSource(stored.unsafeArray()));
    orders.add(new AcceptedOrder(Signatures.ORDER.sign(order.signed(), key), order.accepted()));
    bytes += stored.length();
    return bytes < BYTES && orders.size() < JournalPage.ORDERS_MAX;
  }

  private boolean addReceipt(Bytes stored) {
    receipts.add(Signatures.RECEIPT.sign(Signed.read(new ByteSource(stored.unsafeArray())), key));
    bytes += stored.length();
    return bytes < BYTES;
  }

  private static Bytes position(Bytes inOrders, Bytes inReceipts) {
    return Bytes.wrap(new ByteSink().prefixed(inOrders).prefixed(inReceipts).toBytes());
  }
}
