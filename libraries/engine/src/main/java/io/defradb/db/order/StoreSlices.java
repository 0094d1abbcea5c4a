package io.defradb.db.order;

import io.defradb.db.CommitReader;
import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.RecordView;
import io.defradb.db.log.LogCursor;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds slices by the orders of one snapshot, and requests the orders that are missing. */
public final class StoreSlices implements Slices {

  private final Transaction transaction;
  private final Overlay overlay;
  private final IndexOrders orders;
  private final Predicate<CollectionVersion> isMigrated;
  private final Map<CollectionVersion, Map<String, Optional<LogOrder>>> valueOrders =
      new IdentityHashMap<>();
  private final Map<String, Optional<List<SortedEntries>>> documentOrders = new HashMap<>();
  private final long newest;

  /** {@code isMigrated} tells whether lenses can change the values that a filter sees. */
  public StoreSlices(
      Transaction transaction,
      Overlay overlay,
      IndexOrders orders,
      Predicate<CollectionVersion> isMigrated) {
    this.transaction = transaction;
    this.overlay = overlay;
    this.orders = orders;
    this.isMigrated = isMigrated;
    this.newest = transaction.log().newestSeq();
  }

  /** Returns the ways to find the log entries of a slice. Each way is sufficient. */
  private List<LogOrder.Search> searches(Slice slice) {
    return switch (slice) {
      case Slice.Sender(String id) ->
          List.of(new LogOrder.Search(LogOrder.ORIGINS, List.of(Tags.of(id))));
      case Slice.History(var docId) ->
          List.of(new LogOrder.Search(LogOrder.ORIGINS, List.of(Tags.of(docId.text()))));
      case Slice.Moved _ -> List.of(new LogOrder.Search(LogOrder.ORIGINS, List.of()));
      case Slice.Amended(var collection) -> ofCollection(Tags.ofRights(collection.collectionId()));
      case Slice.Partition partition -> ofPartition(partition);
    };
  }

  private List<LogOrder.Search> ofPartition(Slice.Partition partition) {
    CollectionVersion collection = partition.collection();
    List<LogOrder.Search> searches = new ArrayList<>(1);
    partition
        .required()
        .forEach((name, values) ->
            valueOrder(collection, name)
                .ifPresent(order -> {
                  List<Integer> tags =
                      new ArrayList<>(List.of(Tags.UNKNOWN, Tags.of(partition.peerId())));
                  values.forEach(it -> tags.add(Tags.of(it)));
                  searches.add(new LogOrder.Search(order, tags));
                }));
    return searches.isEmpty() ? ofCollection(Tags.of(collection.collectionId())) : searches;
  }

  private static List<LogOrder.Search> ofCollection(int tag) {
    return List.of(new LogOrder.Search(LogOrder.ORIGINS, List.of(Tags.UNKNOWN, tag)));
  }

  private Optional<LogOrder> valueOrder(CollectionVersion collection, String field) {
    return valueOrders
        .computeIfAbsent(collection, _ -> new HashMap<>())
        .computeIfAbsent(
            field,
            _ ->
                Optional.of(collection.indexOf(field))
                    .filter(it ->
                        Slice.Partition.canUse(collection, it) && !isMigrated.test(collection))
                    .map(it -> LogOrder.ofValues(transaction.catalog(), collection, it)));
  }

  private OrderDefinition documentsBy(LogOrder values) {
    return new OrderDefinition(
        transaction.catalog(),
        Objects.requireNonNull(values.collection()),
        List.of(values.field()),
        true);
  }

  @Override
  public Changes changes(long seq, long end) {
    return new LoadedChanges(transaction, seq, end, this::searches);
  }

  @Override
  public LogCursor after(long seq, List<Slice> slices) {
    List<RangeUnion.Range> ranges = new ArrayList<>();
    long covered =
        newest < orders.limits().logMin() || newest - seq <= orders.limits().lagMin()
            ? seq
            : newest - 1;
    for (Slice slice : covered == seq ? List.<Slice>of() : slices) {
      List<List<RangeUnion.Range>> options = new ArrayList<>();
      for (LogOrder.Search search : searches(slice)) {

        Manifest manifest = orders.requested(overlay.snapshot(), search.order());
        if (manifest != null && seq < manifest.seq() && manifest.seq() <= newest) {
          List<SortedEntries> lists = orders.runs(manifest, overlay.snapshot(), overlay::check);
          options.add(
              search.tags().stream().map(tag -> LogOrder.buckets(lists, tag, seq + 1)).toList());
          covered = Math.min(covered, manifest.seq());
        }
      }
      covered = options.isEmpty() ? seq : covered;
      smallest(options).ifPresent(ranges::addAll);
    }
    return new SlicedEntries(transaction.log(), seq, ranges, covered);
  }

  @Override
  public void prepare(List<Slice> slices) {
    if (newest >= orders.limits().logMin()) {
      orders.requested(overlay.snapshot(), LogOrder.ORIGINS);
      slices.stream().flatMap(this::orders).forEach(it -> orders.requested(overlay.snapshot(), it));
    }
  }

  private Stream<Order> orders(Slice slice) {
    return slice instanceof Slice.Amended amended
        ? Stream.of(LogOrder.ofSentDocuments(transaction.catalog(), amended.collection()))
        : searches(slice).stream()
            .map(LogOrder.Search::order)
            .filter(it -> it.collection() != null)
            .flatMap(it -> Stream.of(it, documentsBy(it)));
  }

  private static Optional<List<RangeUnion.Range>> smallest(List<List<RangeUnion.Range>> options) {
    return options.stream().min(Comparator.comparingLong(RangeUnion.Range::size));
  }

  @Override
  public void scanHeads(
      CollectionVersion collection,
      List<Slice> slices,
      DocId from,
      @Nullable DocId to,
      CommitReader.HeadVisitor visitor) {
    int shortId = transaction.catalog().shortId(collection.collectionId());
    KeyRange keys = DocumentKey.range(shortId, from, to);
    List<Optional<List<RangeUnion.Range>>> found =
        slices.stream()
            .map(it ->
                overlay.isReadOnly() && newest >= orders.limits().logMin()
                    ? documents(collection, it, keys)
                    : Optional.<List<RangeUnion.Range>>empty())
            .toList();
    if (found.stream().anyMatch(Optional::isEmpty)) {
      transaction.commits().scanHeads(collection, from, to, visitor);
      return;
    }
    var uuids =
        new RangeUnion(
            found.stream().flatMap(it -> it.orElseThrow().stream()).toList(),
            DocumentKey.UUID_BYTES);
    for (byte[] uuid = uuids.next(); uuid != null; uuid = uuids.next()) {
      byte[] key =
          ByteBuffer.allocate(Integer.BYTES + uuid.length).putInt(shortId).put(uuid).array();
      if (!keys.contains(key)) {
        return;
      }
      byte[] record = overlay.get(ColumnFamilies.STATE, key);
      if (record != null
          && !visitor.visit(DocumentKey.docId(key), new RecordView(record).heads())) {
        return;
      }
    }
  }

  /** Returns the ranges with the documents of a slice; empty if no order has them. */
  private Optional<List<RangeUnion.Range>> documents(
      CollectionVersion collection, Slice slice, KeyRange keys) {
    return switch (slice) {
      case Slice.History _ -> Optional.empty();
      case Slice.Moved(_, String field) -> withSentTag(collection, Tags.of(field), keys);
      case Slice.Sender(String id) -> withSentTag(collection, Tags.of(id), keys);
      case Slice.Amended _ -> withSentTag(collection, Tags.AMENDED, keys);
      case Slice.Partition partition -> {
        List<List<RangeUnion.Range>> options = new ArrayList<>();
        for (Map.Entry<String, List<Value>> field : partition.required().entrySet()) {
          valueOrder(collection, field.getKey())
              .flatMap(order -> withValues(documentsBy(order), field.getValue(), keys))
              .ifPresent(options::add);
        }
        yield smallest(options);
      }
    };
  }

  private Optional<List<RangeUnion.Range>> withSentTag(
      CollectionVersion collection, int tag, KeyRange keys) {
    LogOrder order = LogOrder.ofSentDocuments(transaction.catalog(), collection);
    return documentOrders
        .computeIfAbsent(order.id(), _ -> sentDocuments(order))
        .map(lists -> List.of(RangeUnion.Range.ofDocuments(lists, Tags.prefix(tag), keys)));
  }

  /** Returns a range for each value; empty if the order is not available. */
  private Optional<List<RangeUnion.Range>> withValues(
      OrderDefinition order, List<Value> values, KeyRange keys) {
    Optional<List<SortedEntries>> open =
        documentOrders.computeIfAbsent(
            order.id(),
            _ ->
                Optional.ofNullable(orders.openNow(overlay, transaction.catalog(), order, newest)));
    return open.map(lists ->
        values.stream()
            .map(it -> RangeUnion.Range.ofDocuments(lists, order.first(it), keys))
            .toList());
  }

  private Optional<List<SortedEntries>> sentDocuments(LogOrder order) {
    Manifest manifest = orders.requested(overlay.snapshot(), order);
    if (manifest == null
        || manifest.seq() > newest
        || newest - manifest.seq() > 4 * orders.limits().logMin()) {
      return Optional.empty();
    }
    var tail = new Tail.Builder(Tail.empty(manifest.seq()), bytes -> {});
    new LoadedChanges(transaction, manifest.seq(), newest, this::searches)
        .byTag(order)
        .forEach((tag, entries) -> entries.forEach(it -> tail.add(order.entry(tag, it))));
    List<SortedEntries> lists = orders.runs(manifest, overlay.snapshot(), overlay::check);
    lists.add(tail.build(newest));
    return Optional.of(lists);
  }
}
