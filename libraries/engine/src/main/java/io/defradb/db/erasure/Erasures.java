package io.defradb.db.erasure;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/** Issues orders to erase documents from all nodes, and reports their progress. Thread-safe. */
public final class Erasures {
  private static final Logger LOG = Loggers.get("db");
  private static final int PAGE = 100;

  private final StoreDatabase database;
  private final Feed feed;

  private final Retention.Filters filters;
  private final InstantSource clock;
  private final OrderProcessor processor;
  private volatile ErasurePeers peers = ErasurePeers.NONE;

  /** The IDs of the peers whose orders are accepted, and of all peers that were connected. */
  public record Peers(List<String> trusted, List<String> known) {}

  public Erasures(
      StoreDatabase database,
      Feed feed,
      Reclaimer reclaimer,
      Retention.Filters filters,
      InstantSource clock) {
    this.database = database;
    this.feed = feed;

    this.filters = filters;
    this.clock = clock;
    this.processor = new OrderProcessor(database, reclaimer, clock, () -> peers);
  }

  /** Gives erasure access to other nodes; {@link ErasurePeers#NONE} ends it. */
  public void connect(ErasurePeers network) {
    peers = network;
  }

  /** Returns the service for the orders and receipts of other nodes. */
  public OrderProcessor processor() {
    return processor;
  }

  /** Continues the accepted orders. Call it after each run of the {@link Reclaimer}. */
  public void advance() {
    processor.advance();
  }

  /**
   * Finds the documents that match JSON conditions. Reads the whole collection, and fails like
   * {@link #order}.
   */
  public ErasurePreview preview(String collection, String filter, Principal principal) {
    try (Transaction transaction = database.begin(true)) {
      DocumentChoice choice = choice(transaction, collection, principal);
      return choice.matching(
          filters.compile(choice.collection(), filter, transaction.catalog()), peers);
    }
  }

  /** Checks documents, and changes nothing. Fails like {@link #order}. */
  public ErasurePreview preview(String collection, List<String> docIds, Principal principal) {
    try (Transaction transaction = database.begin(true)) {
      return choice(transaction, collection, principal).named(parse(docIds), peers);
    }
  }

  private DocumentChoice choice(Transaction transaction, String collection, Principal principal) {
    String blockingReason = peers.reasonAgainstIssuing(transaction);
    if (!blockingReason.isEmpty()) {
      throw new DefraException(ErrorCode.UNSUPPORTED, blockingReason);
    }
    return new DocumentChoice(
        transaction, transaction.catalog().requireByName(collection), principal);
  }

  private static List<DocId> parse(List<String> docIds) {
    return docIds.stream().map(DocIds::parse).distinct().toList();
  }

  /**
   * Issues an order. On return the documents have left the queries of this node.
   *
   * @param isForced whether the order may name documents of which this node has no trace
   * @throws DefraException COLLECTION_NOT_FOUND, DOCUMENT_NOT_FOUND, FORBIDDEN, UNSUPPORTED, BUSY
   *     above the limit of an hour, and errors of category INVALID
   */
  public ErasureStatus order(
      String collection, List<String> docIds, Principal principal, boolean isForced) {
    ErasureOrder order;
    try (Transaction transaction = database.begin(true)) {
      DocumentChoice choice = choice(transaction, collection, principal);
      order =
          new ErasureOrder(
              choice.collection().collectionId(), collection, clock.instant(), parse(docIds));
      List<DocId> unknown = choice.named(order.docIds(), peers).unknown();
      if (!isForced && !unknown.isEmpty()) {
        throw new DefraException(
            ErrorCode.DOCUMENT_NOT_FOUND,
            "this node has no trace of a document. Use force to erase it from the other nodes",
            "DocID",
            unknown.getFirst());
      }
    }
    String id = order.id();
    Optional<Set<String>> holders = processor.findHolders(own(order), false);
    processor.write(transaction -> {
      new ErasureRate(transaction.local()).acquire(order.docIds().size(), order.time());
      return OrderProcessor.store(transaction, own(order), holders.orElse(null));
    });
    database.sync();
    LOG.atInfo()
        .addKeyValue("Order", id)
        .addKeyValue("Collection", collection)
        .addKeyValue("Documents", order.docIds().size())
        .log("Ordered an erasure");
    peers.journalChanged();
    processor.apply(id);
    return status(id);
  }

  private static AcceptedOrder own(ErasureOrder order) {
    return new AcceptedOrder(Signed.own(order.encode()), order.all());
  }

  /** Carries out an exported order again, as after a restore. Idempotent. Throws FORBIDDEN. */
  public ErasureStatus repeat(ErasureOrder order, Principal principal) {
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection =
          transaction.catalog().activeById(order.collectionId()).orElse(null);
      if (collection != null) {
        new DocumentChoice(transaction, collection, principal).named(order.docIds(), peers);
      } else if (!principal.isTrusted()) {
        throw new DefraException(
            ErrorCode.COLLECTION_NOT_FOUND,
            "this node lacks the order's collection, so only its own identity may import the order",
            "Name",
            order.collection());
      }
    }
    processor.accept(own(order));
    database.sync();
    return status(order.id());
  }

  /** Returns the status of an order. Throws KEY_NOT_FOUND. */
  public ErasureStatus status(String id) {
    try (Transaction transaction = database.begin(true)) {
      return reader(transaction).read(require(transaction, id));
    }
  }

  /** Returns an order with the documents for which this node accepts it. Throws KEY_NOT_FOUND. */
  public ErasureOrder export(String id) {
    try (Transaction transaction = database.begin(true)) {
      AcceptedOrder stored = require(transaction, id);
      ErasureOrder order = stored.order();
      return new ErasureOrder(
          order.collectionId(), order.collection(), order.time(), order.select(stored.accepted()));
    }
  }

  private static AcceptedOrder require(Transaction transaction, String id) {
    return new ErasureRecords(transaction.local())
        .order(id)
        .orElseThrow(
            () -> new DefraException(ErrorCode.KEY_NOT_FOUND, "order not found", "Order", id));
  }

  /** Returns the status of the orders whose IDs follow {@code after}, sorted by ID. */
  public List<ErasureStatus> list(String after, int max) {
    try (Transaction transaction = database.begin(true)) {
      StatusReader reader = reader(transaction);
      return new ErasureRecords(transaction.local())
          .ordersAfter(after, max).stream().map(reader::read).toList();
    }
  }

  private StatusReader reader(Transaction transaction) {
    return new StatusReader(
        transaction, peers, feed.consumers(), processor::blockingReason, processor.copies());
  }

  public Peers peers() {
    try (Transaction transaction = database.begin(true)) {
      var records = new PeerRecords(transaction.local());
      return new Peers(records.trusted(), List.copyOf(records.known().keySet()));
    }
  }

  /** Accepts all orders, also earlier orders, that a peer signs or has accepted. */
  public void trust(String peerId) {
    processor.write(transaction -> {
      new PeerRecords(transaction.local()).trust(peerId);
      return true;
    });
    peers.trustChanged();
  }

  /**
   * Ends the trust in a peer, and stops waiting for its receipts. Later orders wait for it only if
   * it is still a member of the fleet, or connects again. Throws KEY_NOT_FOUND.
   */
  public void forget(String peerId) {
    if (!isKnown(peerId)) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "the peer is not known", "Peer", peerId);
    }
    processor.write(transaction -> {
      new PeerRecords(transaction.local()).forget(peerId, transaction.log().newestSeq());
      return true;
    });
    database.sync(); // a power failure must not bring the trust back
    peers.forgotten(peerId);
    LOG.atInfo().addKeyValue("Peer", peerId).log("Erasures no longer wait for a peer");
  }

  /** Returns whether this node knows a peer, or the status of any order names it. */
  private boolean isKnown(String peerId) {
    try (Transaction transaction = database.begin(true)) {
      if (new PeerRecords(transaction.local()).isTrusted(peerId)
          || peers.nodes(transaction).stream().anyMatch(node -> node.peerId().equals(peerId))) {
        return true;
      }
    }
    for (List<ErasureStatus> page = list("", PAGE);
        !page.isEmpty();
        page = list(page.getLast().order().id(), PAGE)) {
      if (page.stream().anyMatch(status -> status.namesOther(peerId))) {
        return true;
      }
    }
    return false;
  }
}
