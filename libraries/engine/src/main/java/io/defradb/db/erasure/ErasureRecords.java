package io.defradb.db.erasure;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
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
  private static final String ORDER = "o";
  private static final String RECEIPT = "r";
  private static final String WAITING = "w";
  private static final String APPLIED = "a";
  private static final String HOLDERS = "h";

  /** Returns the journal whose records are {@link AcceptedOrder}s. */
  public Journal orders() {
    return new Journal(local, 'O');
  }

  /** Returns the journal whose records are {@link Signed} receipts. */
  public Journal receipts() {
    return new Journal(local, 'R');
  }

  public Optional<AcceptedOrder> order(String id) {
    return read(ORDER + id).map(AcceptedOrder::read);
  }

  /** Returns the orders whose IDs follow {@code after}, sorted by ID. */
  List<AcceptedOrder> ordersAfter(String after, int max) {
    return local.list(Space.ERASURE, key(ORDER), key(ORDER + after + '\0'), max).stream()
        .map(entry -> AcceptedOrder.read(new ByteSource(entry.value())))
        .toList();
  }

  /** Stores an order as work that remains to be done. */
  void putOrder(String id, AcceptedOrder order) {
    orders().put(key(ORDER + id), order.write(new ByteSink()).toBytes());
    local.put(Space.ERASURE, key(WAITING + id), new byte[0]);
    local.delete(Space.ERASURE, key(APPLIED + id));
  }

  /** Returns the IDs of the nodes that may have had an order's documents; empty if any may. */
  Optional<Set<String>> holders(String id) {
    return read(HOLDERS + id).map(in -> new TreeSet<>(in.list(ByteSource::text)));
  }

  /** Stores the {@link #holders}; {@code null} = any node. */
  void setHolders(String id, @Nullable Set<String> holders) {
    if (holders == null) {
      local.delete(Space.ERASURE, key(HOLDERS + id));
    } else {
      var out = new ByteSink().varint(holders.size());
      holders.forEach(out::text);
      local.put(Space.ERASURE, key(HOLDERS + id), out.toBytes());
    }
  }

  /** Returns the IDs of the orders that this node has not completed. */
  List<String> waiting(int max) {
    return local.list(Space.ERASURE, key(WAITING), max).stream()
        .map(entry -> Bytes.wrap(entry.key()).toUtf8().substring(WAITING.length()))
        .toList();
  }

  boolean isWaiting(String id) {
    return read(WAITING + id).isPresent();
  }

  /** Returns the end of the log at the time when the documents had left the queries. */
  Optional<Long> appliedSeq(String id) {
    return read(APPLIED + id).map(ByteSource::varint);
  }

  void setApplied(String id, long seq) {
    local.put(Space.ERASURE, key(APPLIED + id), new ByteSink().varint(seq).toBytes());
  }

  /** Stores the receipt of this node, which ends the work on an order. */
  void complete(Receipt receipt) {
    putReceipt(receipt.orderId(), Signed.own(receipt.encode()));
    local.delete(Space.ERASURE, key(WAITING + receipt.orderId()));
  }

  /** Returns the receipt of a node; {@code signer} is empty for this node. */
  Optional<Receipt> receipt(String id, String signer) {
    return read(RECEIPT + id + signer).map(in -> Receipt.decode(Signed.read(in).payload()));
  }

  List<Signed> receipts(String id) {
    return local.list(Space.ERASURE, key(RECEIPT + id)).stream()
        .map(entry -> Signed.read(new ByteSource(entry.value())))
        .toList();
  }

  int countReceipts(String id) {
    return local.count(Space.ERASURE, key(RECEIPT + id));
  }

  void putReceipt(String id, Signed receipt) {
    receipts().put(key(RECEIPT + id + receipt.signer()), receipt.write(new ByteSink()).toBytes());
  }

  private Optional<ByteSource> read(String key) {
    return Optional.ofNullable(local.get(Space.ERASURE, key(key))).map(ByteSource::new);
  }

  static byte[] key(String text) {
    return Bytes.utf8(text).unsafeArray();
  }
}
