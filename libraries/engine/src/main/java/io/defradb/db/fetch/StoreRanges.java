package io.defradb.db.fetch;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.SystemIndexes;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.order.DocIdRangeReader;
import io.defradb.db.order.KeyCounts;
import io.defradb.db.order.OpenOrder;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the structure that serves a range. A DocID or a whole key is a point read, and one value
 * of a link is in the index that every write maintains. All other ranges read an order.
 */
final class StoreRanges implements CollectionRanges {
  /** A scan reads this many documents in the time of one look-up. */
  private static final int LOOKUP_COST = 4;

  private final StoreReader reader;
  private final Overlay overlay;
  private final TransactionCatalog catalog;
  private final DocumentIndexes indexes;
  private final CollectionVersion collection;
  private final int shortId;
  private final LongConsumer held;
  private final Map<List<Integer>, Optional<OpenOrder>> orders = new HashMap<>();
  private final Map<Integer, Boolean> indexedLinks = new HashMap<>();
  private long collectionSize = -1;

  StoreRanges(
      StoreReader reader,
      Overlay overlay,
      TransactionCatalog catalog,
      DocumentIndexes indexes,
      CollectionVersion collection,
      LongConsumer held) {
    this.reader = reader;
    this.overlay = overlay;
    this.catalog = catalog;
    this.indexes = indexes;
    this.collection = collection;
    this.shortId = catalog.shortId(collection.collectionId());
    this.held = held;
  }

  @Override
  public @Nullable RangeReader open(ValueRange range) {
    if (range.fields().isEmpty()) {
      DocId only = range.onlyDocId();
      return only != null
          ? new Points(List.of(only))
          : new DocIdRangeReader(
              overlay,
              ColumnFamilies.STATE,
              DocumentKey.prefix(shortId),
              range.docIds(),
              records -> reader.documents(collection, records, range.isDeletedShown()));
    }
    if (range.isDeletedShown() || reader.isMigrated(collection)) {
      return null;
    }
    if (range.isWholeKey()) {
      return new Points(reader.docIdsOf(collection, range.equalByName()));
    }
    if (range.isOneLink()
        && indexedLinks.computeIfAbsent(range.fields().getFirst(), this::isIndexed)) {
      byte[] prefix =
          indexes
              .hidden()
              .linkPrefix(
                  shortId,
                  collection.fieldNumber(range.fields().getFirst()),
                  range.equal().getFirst());
      return new DocIdRangeReader(
          overlay,
          ColumnFamilies.INDEX,
          prefix,
          range.docIds(),
          entries -> reader.indexed(collection, entries));
    }
    return orders
        .computeIfAbsent(range.fields(), this::order)
        .map(order -> order.reader(range, this::find))
        .orElse(null);
  }

  private boolean isIndexed(int link) {
    return SystemIndexes.isComplete(
        catalog.state().versionsOf(collection.collectionId()), collection.fieldNumber(link));
  }

  private Optional<OpenOrder> order(List<Integer> fields) {
    Optional<OpenOrder> order = indexes.orders().open(overlay, catalog, collection, fields, held);
    order.ifPresent(it -> collectionSize = it.size());
    return order;
  }

  private Optional<StoredDocument> find(DocId docId) {
    return reader.get(collection, docId, false);
  }

  @Override
  public @Nullable DocumentCursor union(List<RangeReader> ranges) {

    long size = RangeReader.size(ranges);
    int passSize = indexes.orders().limits().passSize();
    long cost = LOOKUP_COST + size / passSize / UnionCursor.ENTRIES_PER_DOCUMENT;
    boolean isPartOfScan = ranges.size() == 1 && size == RangeReader.UNKNOWN;
    if (!isPartOfScan && (size > FEW || collectionSize >= 0) && size > collectionSize() / cost) {
      return null;
    }
    DocumentCursor sorted = ranges.size() == 1 ? ranges.getFirst().byDocId() : null;
    return sorted != null
        ? sorted
        : new UnionCursor(
            ranges, () -> reader.scan(collection, null, false), this::find, passSize, held);
  }

  @Override
  public long collectionSize() {
    if (collectionSize < 0) {
      collectionSize =
          KeyCounts.estimate(
              overlay.snapshot(), ColumnFamilies.STATE, DocumentKey.range(shortId), FEW);
    }
    return collectionSize;
  }

  @Override
  public String position(IndexDescription index, StoredDocument document) {
    List<Value> values =
        index.fields().stream().map(it -> document.value(collection.indexOf(it.name()))).toList();
    return HexFormat.of().formatHex(indexes.equal(shortId, collection, index, values).from());
  }

  /** A range whose few DocIDs are known. */
  private final class Points implements RangeReader {
    private final Collection<DocId> docIds;

    Points(Collection<DocId> sorted) {
      this.docIds = sorted;
    }

    @Override
    public long size() {
      return docIds.size();
    }

    @Override
    public void forEachUuid(Consumer<byte[]> consumer) {
      for (DocId docId : docIds) {
        byte[] uuid = DocumentKey.uuid(docId);
        if (uuid != null) {
          consumer.accept(uuid);
        }
      }
    }

    @Override
    public DocumentCursor byDocId() {
      return reader.byDocIds(collection, docIds.iterator());
    }
  }
}
