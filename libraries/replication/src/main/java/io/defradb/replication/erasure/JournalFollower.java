package io.defradb.replication.erasure;

import io.defradb.crypto.Signer;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.AcceptedOrder;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.erasure.OrderProcessor;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.erasure.Receipt;
import io.defradb.db.erasure.Signed;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/**
 * Reads the journals of peers, and passes what it accepts to the database. The position in a peer's
 * journals is stored with the orders, so a restored store reads again what it has lost. The
 * position stays before an order whose documents this node keeps. Thread-safe.
 */
record JournalFollower(
    Host host,
    Signer key,
    Database database,
    OrderProcessor processor,
    Sharing sharing,
    Executor workers) {
  private static final Logger LOG = Loggers.get("net");
  private static final int PAGES_MAX = 2_000;

  /** Reads a peer's new records, and returns false if the attempt must be repeated later. */
  CompletionStage<Boolean> follow(PeerId peer) {
    return new Run(peer).next();
  }

  Bytes position(PeerId peer) {
    try (Transaction transaction = database.begin(true)) {
      return new PeerRecords(transaction.local()).position(peer.toString());
    }
  }

  /** Stores the valid receipts that a peer may deliver. In a fleet only hubs collect receipts. */
  void addReceipts(PeerId peer, List<Signed> receipts) {
    List<Signed> accepted = new ArrayList<>();
    for (Signed receipt : receipts) {
      PeerId signer = Signatures.RECEIPT.verify(receipt);
      if (!signer.equals(host.id())
          && (!sharing.isEnforced()
              || (sharing.isHub(host.id()) && (signer.equals(peer) || sharing.isHub(peer))))) {
        accepted.add(receipt);
      }
    }
    processor.addReceipts(accepted, sharing.isEnforced() ? 0 : PeerRecords.KNOWN_MAX);
  }

  /** One pass over a peer's journals. Its steps follow each other. */
  private final class Run {
    private final PeerId peer;
    private final List<Signed> unsent = new ArrayList<>();
    private Bytes position;
    private boolean isSettled = true;
    private int pages;

    Run(PeerId peer) {
      this.peer = peer;
      this.position = position(peer);
    }

    CompletionStage<Boolean> next() {
      return new ErasureRequest(false, position, List.copyOf(unsent))
          .send(host, peer)
          .thenComposeAsync(response -> take(JournalPage.decode(response)), workers);
    }

    private CompletionStage<Boolean> take(JournalPage page) {
      unsent.clear();
      page.orders().forEach(this::take);
      addReceipts(peer, page.receipts());
      position = page.position();
      if (isSettled && unsent.isEmpty()) {
        savePosition();
      }
      if (page.isLast() && unsent.isEmpty()) {
        return CompletableFuture.completedFuture(isSettled);
      }
      return ++pages == PAGES_MAX ? CompletableFuture.completedFuture(false) : next();
    }

    /** Stores positions only for members and known peers, whose numbers are bounded. */
    private void savePosition() {
      processor.write(
          transaction -> {
            var records = new PeerRecords(transaction.local());
            if (sharing.isEnforced() || records.isKnown(peer.toString())) {
              records.setPosition(peer.toString(), position);
            }
            return true;
          });
    }

    private void take(AcceptedOrder offered) {
      PeerId signer = Signatures.ORDER.verify(offered.signed());
      ErasureOrder order = offered.order();
      BitSet accepted;
      Receipt receipt;
      try (Transaction transaction = database.begin(true)) {
        accepted =
            new ErasureRecords(transaction.local())
                .order(order.id())
                .map(AcceptedOrder::accepted)
                .orElseGet(BitSet::new);
        BitSet open = order.all();
        open.andNot(accepted);
        if (open.isEmpty()) {
          return;
        }
        var authority = new OrderAuthority(transaction, sharing, host.id(), order);
        accepted.or(authority.of(signer, open));
        if (!peer.equals(signer)) {
          open.and(offered.accepted());
          accepted.or(authority.of(peer, open));
        }
        receipt = processor.receipt(transaction, order, accepted);
      }
      if (accepted.isEmpty()) {
        unsent.add(Signatures.RECEIPT.sign(Signed.own(receipt.encode()), key));
      } else {
        processor.accept(new AcceptedOrder(offered.signed(), accepted));
      }
      // A member may not know the hub yet that has signed an order.
      if (isSettled && (sharing.isEnforced() ? receipt.unaccepted() : receipt.kept()) > 0) {
        isSettled = false;
        LOG.atWarn()
            .addKeyValue("Order", order.id())
            .addKeyValue("Signer", signer)
            .addKeyValue("Peer", peer)
            .log("Rejected an order to erase documents, because its signer lacks the authority");
      }
    }
  }
}
