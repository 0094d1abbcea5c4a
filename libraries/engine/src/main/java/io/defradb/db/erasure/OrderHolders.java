package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Derives the nodes that may have had the documents of stored orders. Not thread-safe. */
final class OrderHolders {
  private final Transaction transaction;
  private final ErasureRecords records;
  private final ErasurePeers peers;
  private final Collection<ErasurePeers.Node> known;

  OrderHolders(Transaction transaction, ErasurePeers peers, Collection<ErasurePeers.Node> known) {
    this.transaction = transaction;
    this.records = new ErasureRecords(transaction.local());
    this.peers = peers;
    this.known = known;
  }

  /** Returns the receipts of an order by their signers; the key of this node is empty. */
  Map<String, Receipt> receipts(String id) {
    Map<String, Receipt> receipts = new TreeMap<>();
    records.receipts(id).forEach(it -> receipts.put(it.signer(), Receipt.decode(it.payload())));
    return receipts;
  }

  /** Returns the IDs of the nodes that the orders name which have erased some documents here. */
  Set<String> ofErased(String collectionId, Set<DocId> erased) {
    Set<String> found = new TreeSet<>();
    records
        .orders()
        .read(
            Bytes.EMPTY,
            value -> {
              AcceptedOrder stored = AcceptedOrder.read(new ByteSource(value.unsafeArray()));
              ErasureOrder order = stored.order();
              if (order.collectionId().equals(collectionId)
                  && order.select(stored.accepted()).stream().anyMatch(erased::contains)) {
                Map<String, Receipt> receipts = receipts(order.id());
                receipts.remove("");
                found.addAll(of(stored, receipts));
              }
              return true;
            });
    return found;
  }

  /**
   * Returns the IDs of the order's signer, of the nodes that this node has found or that name
   * themselves, and in turn of the nodes that their receipts name.
   *
   * @param receipts the receipts of the other nodes
   */
  Set<String> of(AcceptedOrder stored, Map<String, Receipt> receipts) {
    ErasureOrder order = stored.order();
    String id = order.id();
    Deque<String> open = new ArrayDeque<>();
    records
        .holders(id)
        .ifPresentOrElse(open::addAll, () -> known.forEach(node -> open.add(node.peerId())));
    open.add(stored.signed().isOwn() ? peers.self() : stored.signed().signer());
    receipts.forEach((peer, receipt) -> {
      if (receipt.kept() > 0 || receipt.peers().containsKey(peer)) {
        open.add(peer);
      }
    });
    Set<String> found = new TreeSet<>();
    while (!open.isEmpty()) {
      String peer = open.remove();
      Receipt receipt = receipts.get(peer);
      if (found.add(peer) && receipt != null) {
        open.addAll(receipt.peers().keySet());
        if (receipt.peers().size() >= Receipt.PEERS_MAX) {
          known.stream().filter(it -> !it.hasLeft()).forEach(it -> open.add(it.peerId()));
        }
      }
    }
    addSuppliedByDeparted(id, receipts.keySet(), found);
    // A device with an undelivered copy names itself in its receipt, unless it is revoked first.
    long appliedSeq = records.appliedSeq(id).orElse(Long.MAX_VALUE);
    transaction.catalog().activeById(order.collectionId()).stream()
        .flatMap(collection -> peers.revokedWriters(collection, appliedSeq).stream())
        .filter(device -> !receipts.containsKey(device))
        .forEach(found::add);
    return found;
  }

  /**
   * A member that leaves without a receipt cannot name the members that it has supplied, and that
   * have left too. This node has allowed for a hub's departure only if it has examined the
   * documents afterwards.
   */
  private void addSuppliedByDeparted(String id, Set<String> confirmed, Set<String> found) {
    boolean hasExamined = records.holders(id).filter(it -> it.contains(peers.self())).isPresent();
    long examinedSeq = hasExamined ? records.appliedSeq(id).orElse(0L) : 0;
    List<String> departed =
        known.stream()
            .filter(node -> node.hasLeft() && !confirmed.contains(node.peerId()))
            .map(ErasurePeers.Node::peerId)
            .toList();
    Deque<String> sources = new ArrayDeque<>(departed.stream().filter(found::contains).toList());
    while (!sources.isEmpty()) {
      String source = sources.remove();
      for (String receiver : departed) {
        if (!found.contains(receiver) && peers.mayHaveSupplied(source, receiver, examinedSeq)) {
          found.add(receiver);
          sources.add(receiver);
        }
      }
    }
  }
}
