package io.defradb.replication.gate.reader;

import io.defradb.db.erasure.AcceptedOrder;
import io.defradb.db.erasure.Signed;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import java.util.List;

/**
 * A part of a node's orders and receipts. A receipt never precedes its order.
 *
 * @param position where the next page begins
 */
public record JournalPage(
    List<AcceptedOrder> orders, List<Signed> receipts, Bytes position, boolean isLast) {
  static final int ORDERS_MAX = 16;
  private static final int POSITION_MAX = 64;

  public Bytes encode() {
    var out = new ByteSink().varint(orders.size());
    orders.forEach(order -> order.write(out));
    out.varint(receipts.size());
    receipts.forEach(receipt -> receipt.write(out));
    return Bytes.wrap(out.prefixed(position).bool(isLast).toBytes());
  }

  /** Decodes a page without checking its signatures. Throws CORRUPT. */
  public static JournalPage decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    var page =
        new JournalPage(
            in.list(AcceptedOrder::read), in.list(Signed::read), in.prefixed(), in.bool());
    if (page.orders.size() > ORDERS_MAX || page.position.length() > POSITION_MAX) {
      throw ByteSource.corrupt(null);
    }
    return page;
  }
}
