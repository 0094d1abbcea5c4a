package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.DocumentTrace.Evidence;
import io.defradb.db.feed.Publications;
import io.defradb.db.local.RecordKind;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the orders that this node accepts, and stores receipts. An order is stored before any
 * document is removed, so a kill cannot leave it half done. Thread-safe.
 */
public final class OrderProcessor {
  private static final int ORDERS_AT_ONCE = 1_000;

  private final StoreDatabase database;
  private final Reclaimer reclaimer;
  private final InstantSource clock;
  private final Supplier<ErasurePeers> peers;
  private final ReceiptRenewal renewal;
  private final Map<String, String> copyByOrder = new ConcurrentHashMap<>();
  private volatile OtherCopies copies = order -> Optional.empty();

  OrderProcessor(
      StoreDatabase database,
      Reclaimer reclaimer,
      InstantSource clock,
      Supplier<ErasurePeers> peers) {
    this.database = database;
    this.reclaimer = reclaimer;
    this.clock = clock;
    this.peers = peers;
    this.renewal = new ReceiptRenewal(database, clock);
  }

  /** Makes orders wait for copies of their documents outside the store. */
  public void waitFor(OtherCopies others) {
    copies = others;
  }

  OtherCopies copies() {
    return copies;
  }

  /** Returns why this node cannot confirm an order yet; empty if no cause is known. */
  String blockingReason(String id) {
    String lasting = reclaimer.permanentBlockingReason();
    return lasting.isEmpty() ? copyByOrder.getOrDefault(id, reclaimer.blockingReason()) : lasting;
  }

  /** Runs a transaction that also works on a nearly full disk. */
  public <T> T write(Function<Transaction, T> work) {
    return database.remove(removal -> work.apply(removal.transaction()));
  }

  /**
   * Accepts an order for further documents. On return they have left the queries.
   *
   * @param accepted its signature is verified
   */
  public void accept(AcceptedOrder accepted) {
    String id = accepted.order().id();
    Signed signed = accepted.signed();
    Optional<Set<String>> holders =
        findHolders(accepted, signed.isOwn() || signed.signer().equals(peers.get().self()));
    if (write(transaction -> store(transaction, accepted, holders.orElse(null)))) {
      peers.get().journalChanged();
    }
    apply(id);
  }

  /**
   * Finds the nodes that may have had the documents that an order has not erased from this node
   * yet; empty if any node may. The documents' histories are needed for that, so call it first.
   *
   * @param isRepeated whether the order is imported, or returns to its restored signer. This node
   *     may then lack the versions of the documents that the order was issued for
   */
  Optional<Set<String>> findHolders(AcceptedOrder accepted, boolean isRepeated) {
    ErasureOrder order = accepted.order();
    try (Transaction transaction = database.begin(true)) {
      BitSet open = order.all();
      new ErasureRecords(transaction.local())
          .order(order.id())
          .ifPresent(known -> open.andNot(known.accepted()));
      if (isRepeated) {
        return findHolders(transaction, OrderTraces.unknown(order, open));
      }
      Set<DocId> erased = new HashSet<>();
      for (int i : open.stream().toArray()) {
        DocId docId = order.docIds().get(i);
        if (transaction.markers().erasedAt(order.collectionId(), docId).isPresent()) {
          erased.add(docId);
          open.clear(i);
        }
      }
      Optional<Set<String>> holders =
          findHolders(
              transaction, OrderTraces.read(transaction, order, open, accepted.signed().isOwn()));
      if (!erased.isEmpty()) { // only the earlier orders still know where these documents were
        var earlier = new OrderHolders(transaction, peers.get(), peers.get().nodes(transaction));
        holders.ifPresent(found -> found.addAll(earlier.ofErased(order.collectionId(), erased)));
      }
      return holders;
    }
  }

  private Optional<Set<String>> findHolders(Transaction transaction, OrderTraces traces) {
    ErasurePeers network = peers.get();
    Optional<Set<String>> holders = network.holders(transaction, traces).map(TreeSet::new);
    // A device issues no orders. Its hubs know whether it can have had what it has no sign of.
    boolean isDevice = !network.reasonAgainstIssuing(transaction).isEmpty();
    if (traces.documents().stream().anyMatch(it -> !isDevice || it.has(Evidence.PRESENCE))) {
      holders.ifPresent(found -> found.add(network.self()));
    }
    return holders;
  }

  /**
   * Stores an order, and returns whether it is accepted for more documents than before.
   *
   * @param holders the result of {@link #findHolders}; {@code null} = any node
   */
  static boolean store(
      Transaction transaction, AcceptedOrder accepted, @Nullable Set<String> holders) {
    String id = accepted.order().id();
    var records = new ErasureRecords(transaction.local());
    AcceptedOrder known =
        records.order(id).orElse(new AcceptedOrder(accepted.signed(), new BitSet()));
    var all = (BitSet) known.accepted().clone();
    all.or(accepted.accepted());
    if (all.equals(known.accepted())) {
      return false;
    }
    Optional<Set<String>> earlier =
        known.accepted().isEmpty() ? Optional.of(new TreeSet<>()) : records.holders(id);
    if (holders != null) {
      earlier.ifPresent(found -> found.addAll(holders));
    }
    records.setHolders(id, holders == null ? null : earlier.orElse(null));
    records.putOrder(id, new AcceptedOrder(known.signed(), all));
    return true;
  }

  /** Removes the documents of a stored order from the queries, unless that is done. */
  void apply(String id) {
    AcceptedOrder stored;
    try (Transaction transaction = database.begin(true)) {
      var records = new ErasureRecords(transaction.local());
      stored = records.appliedSeq(id).isPresent() ? null : records.order(id).orElse(null);
    }
    if (stored != null) {
      ErasureOrder order = stored.order();
      reclaimer.erase(
          order.collectionId(), order.select(stored.accepted()), stored.signed().signer());
      writeIfUnchanged(
          id,
          stored,
          transaction -> {
            new ErasureRecords(transaction.local()).setApplied(id, transaction.log().newestSeq());
            return true;
          });
    }
  }

  /** Removes the documents of the stored orders from the queries, unless that is done. */
  public void applyWaiting() {
    waiting(Integer.MAX_VALUE).forEach(this::apply);
  }

  private List<String> waiting(int max) {
    try (Transaction transaction = database.begin(true)) {
      return new ErasureRecords(transaction.local()).waiting(max);
    }
  }

  /** Resumes interrupted orders, and confirms the orders whose documents have left the files. */
  void advance() {
    for (String id : waiting(ORDERS_AT_ONCE)) {
      apply(id);
      if (reclaimer.permanentBlockingReason().isEmpty()) {
        confirm(id);
      }
    }
    if (renewal.run()) {
      peers.get().journalChanged();
    }
  }

  private void confirm(String id) {
    AcceptedOrder stored;
    Receipt receipt;
    try (Transaction transaction = database.begin(true)) {
      stored = new ErasureRecords(transaction.local()).order(id).orElseThrow();
      ErasureOrder order = stored.order();
      if (!reclaimer.isScrubbed(order.collectionId(), order.select(stored.accepted()))) {
        return;
      }
      receipt = receipt(transaction, order, stored.accepted());
    }
    Optional<String> copy = copies.find(stored.order());
    if (copy.isPresent()) {
      copyByOrder.put(id, copy.get());
      return;
    }
    copyByOrder.remove(id);
    writeIfUnchanged(
        id,
        stored,
        transaction -> {
          new ErasureRecords(transaction.local()).complete(receipt);
          return true;
        });
    renewal.watch(receipt);
    peers.get().journalChanged();
  }

  /** Writes unless the order was meanwhile accepted for more documents. */
  private void writeIfUnchanged(
      String id, AcceptedOrder expected, Function<Transaction, Boolean> work) {
    write(transaction ->
        new ErasureRecords(transaction.local()).order(id).orElseThrow().equals(expected)
            && work.apply(transaction));
  }

  /** Returns the receipt that this node sends once the accepted documents have left its files. */
  public Receipt receipt(Transaction transaction, ErasureOrder order, BitSet accepted) {
    BitSet others = order.all();
    others.andNot(accepted);
    Optional<Set<String>> holders =
        accepted.isEmpty()
            ? findHolders(transaction, OrderTraces.read(transaction, order, others, false))
            : new ErasureRecords(transaction.local()).holders(order.id());
    return new Receipt(
        order.id(),
        clock.instant(),
        others.cardinality(),
        countKept(transaction, order.collectionId(), order.select(others)),
        named(transaction, holders.orElse(null)),
        accepted.isEmpty() ? List.of() : TopicReceipt.of(transaction, order));
  }

  /**
   * Returns the holders for a receipt. If they are too many, the nodes that have left come first,
   * because a reader then expects all current nodes.
   *
   * @param holders {@code null} = any node
   */
  private SortedMap<String, Boolean> named(Transaction transaction, @Nullable Set<String> holders) {
    Map<String, ErasurePeers.Node> nodes = new TreeMap<>();
    if (holders != null) {
      holders.forEach(peer -> nodes.put(peer, ErasurePeers.Node.of(peer, true)));
    }
    peers.get().nodes(transaction).stream()
        .filter(node -> holders == null ? node.name().isEmpty() : holders.contains(node.peerId()))
        .forEach(node -> nodes.put(node.peerId(), node));
    SortedMap<String, Boolean> named = new TreeMap<>();
    nodes.values().stream()
        .sorted(Comparator.comparing(node -> !node.hasLeft()))
        .limit(Receipt.PEERS_MAX)
        .forEach(node ->
            named.put(node.peerId(), !node.blockingReason().equals(ErasurePeers.Node.NOT_CAPABLE)));
    return named;
  }

  /** Counts the documents that this node has, or has evicted after its readers got them. */
  private static int countKept(Transaction transaction, String collectionId, List<DocId> docIds) {
    CollectionVersion collection =
        transaction
            .catalog()
            .activeById(collectionId)
            .or(() -> transaction.catalog().byVersionId(collectionId))
            .filter(_ -> !transaction.catalog().isRemoved(collectionId))
            .orElse(null);
    if (collection == null) {
      return 0;
    }
    boolean hasReaders =
        RecordKind.FEED_CONSUMER.exists(transaction.local())
            || Publications.of(transaction.local(), collection.name()).stream()
                .anyMatch(it -> !it.isReleased());
    if (hasReaders && new Forgotten(transaction, collection).has(Forgotten.Cause.EXPIRY)) {
      return docIds.size(); // any of them may have been here
    }
    return (int)
        docIds.stream()
            .filter(docId ->
                transaction.commits().tip(collection, docId).isPresent()
                    || (hasReaders
                        && transaction.markers().of(collectionId, docId).eviction() != null))
            .count();
  }

  /**
   * Stores the receipts of other nodes for the orders that this node has.
   *
   * @param receipts their signatures are verified
   * @param perOrderMax the limit of receipts for one order; 0 = none
   */
  public void addReceipts(List<Signed> receipts, int perOrderMax) {
    if (!receipts.isEmpty()
        && write(transaction -> {
          boolean isChanged = false;
          for (Signed signed : receipts) {
            isChanged |= add(new ErasureRecords(transaction.local()), signed, perOrderMax);
          }
          return isChanged;
        })) {
      peers.get().journalChanged();
    }
  }

  private boolean add(ErasureRecords records, Signed signed, int perOrderMax) {
    Receipt receipt = Receipt.decode(signed.payload());
    String id = receipt.orderId();
    boolean isNew =
        records.order(id).isPresent()
            && records
                .receipt(id, signed.signer())
                .map(receipt::replaces)
                .orElseGet(() -> perOrderMax == 0 || records.countReceipts(id) < perOrderMax);
    if (isNew) {
      records
          .receipt(id, signed.signer())
          .ifPresent(former -> keepHolders(records, former, receipt));
      records.putReceipt(id, signed);
    }
    return isNew;
  }

  /** Remembers the nodes that a replaced receipt has named, because its signer may be restored. */
  private void keepHolders(ErasureRecords records, Receipt former, Receipt next) {
    Set<String> dropped = new TreeSet<>(former.peers().keySet());
    dropped.removeAll(next.peers().keySet());
    dropped.remove(peers.get().self());
    Set<String> holders = records.holders(next.orderId()).orElse(null);
    if (holders != null && holders.addAll(dropped)) {
      records.setHolders(next.orderId(), holders);
    }
  }
}
