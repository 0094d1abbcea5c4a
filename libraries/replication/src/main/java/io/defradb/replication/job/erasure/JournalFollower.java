package io.defradb.replication.job.erasure;

import io.defradb.crypto.Signer;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.erasure.AcceptedOrder;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.erasure.OrderProcessor;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.erasure.Receipt;
import io.defradb.db.erasure.Signed;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.ErasureRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.gate.reader.JournalPage;
import io.defradb.replication.gate.reader.Signatures;
import io.defradb.replication.protocol.erasure.ErasureRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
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
    Views views,
    Executor workers,
    Warnings warnings) {
  private static final Logger LOG = Loggers.get("net");
  private static final int PAGES_MAX = 2_000;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
  private static final int CATCH_UP_PEERS_MAX = 16;

  /** Reads a peer's new records, and returns false if the attempt must be repeated later. */
  CompletionStage<Boolean> follow(PeerId peer) {
    return new Run(peer).next();
  }

  /**
   * Asks the peers of a restored node for the orders that were issued after its backup. A peer that
   * does not respond in time passes them on when it connects. Does nothing unless this is the first
   * start after a restore. Blocks.
   */
  void catchUpAfterRestore(Function<Transaction, List<PeerId>> sources) {
    List<PeerId> peers;
    try (Transaction transaction = database.begin(true)) {
      if (!new PeerRecords(transaction.local()).isRestored()) {
        return;
      }
      peers = sources.apply(transaction);
    }
    List<CompletableFuture<Boolean>> reads =
        peers.stream()
            .filter(peer -> host.isConnected(peer) || !host.peers().addresses(peer).isEmpty())
            .limit(CATCH_UP_PEERS_MAX)
            .map(this::connectAndFollow)
            .toList();
    long unread = peers.size() - reads.stream().filter(CompletableFuture::join).count();
    if (unread > 0) {
      LOG.atWarn()
          .addKeyValue("Peers", unread)
          .log(
              "The restored node has not reached some peers. It serves documents that were erased"
                  + " after its backup until they connect, or until `defradb client erase import`");
    }
    processor.applyWaiting(); // a peer's notice may have stored an order first
    processor.write(transaction -> {
      new PeerRecords(transaction.local()).setRestored(false);
      return true;
    });
  }

  private CompletableFuture<Boolean> connectAndFollow(PeerId peer) {
    return host.connect(new PeerAddresses(peer, List.of()))
        .thenComposeAsync(connection -> follow(peer), workers)
        .handle((isSettled, failure) -> failure == null)
        .toCompletableFuture()
        .completeOnTimeout(false, CATCH_UP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  Bytes position(PeerId peer) {
    return database.read(
        transaction -> new PeerRecords(transaction.local()).position(peer.toString()));
  }

  /** Stores the valid receipts that a peer may deliver. In a fleet only hubs collect receipts. */
  void addReceipts(PeerId peer, List<Signed> receipts) {
    List<Signed> accepted = new ArrayList<>();
    for (Signed receipt : receipts) {
      PeerId signer = Signatures.RECEIPT.verify(receipt);
      if (!signer.equals(host.id()) && rules().acceptsReceipt(host.id(), peer, signer)) {
        accepted.add(receipt);
      }
    }
    processor.addReceipts(accepted, rules().receiptsMax());
  }

  private ErasureRules rules() {
    return views.rules().erasure();
  }

  /** Returns the positions of the documents, among {@code candidates}, that a node may erase. */
  private BitSet erasable(
      Transaction transaction, PeerId node, ErasureOrder order, BitSet candidates) {
    var allowed = new BitSet();
    if (transaction
        .catalog()
        .activeById(order.collectionId())
        .flatMap(RetentionPolicy::unsupported)
        .isEmpty()) {
      Predicate<DocId> mayErase =
          node.equals(host.id())
              ? _ -> true
              : views.of(transaction, node).mayErase(order.collectionId());
      candidates.stream().filter(i -> mayErase.test(order.docIds().get(i))).forEach(allowed::set);
    }
    return allowed;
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
      processor.write(transaction -> {
        var records = new PeerRecords(transaction.local());
        if (rules().storesPosition(records, peer)) {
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

        accepted.or(erasable(transaction, signer, order, open));
        if (!peer.equals(signer)) {
          open.and(offered.accepted());
          accepted.or(erasable(transaction, peer, order, open));
        }
        receipt = processor.receipt(transaction, order, accepted);
      }
      if (accepted.isEmpty()) {
        unsent.add(Signatures.RECEIPT.sign(Signed.own(receipt.encode()), key));
      } else {
        processor.accept(new AcceptedOrder(offered.signed(), accepted));
      }

      if (rules().countUnsettled(receipt) > 0) {
        warnings.add(
            Notice.ERASURE_REJECTED,
            order.collection(),
            order.docIds().get(accepted.nextClearBit(0)).text(),
            "this node does not obey an order of "
                + signer
                + " to erase it and possibly others. `erase export` on a node that has obeyed, and `erase import`, carry the order out",
            new Cure(Cure.Kind.ERASED));
      }
      if (isSettled && rules().countUnsettled(receipt) > 0) {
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
