package io.defradb.replication.job.replicator;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a replicator, which pushes commits to one peer: the peer's addresses, the
 * collections and filters, and the position reached in the commit log.
 *
 * <pre>
 * 01 | active u8 | seconds varint, nanoseconds varint | cursor varint
 *    | count, addresses text* | count, collection IDs text* | count, DocIDs text*
 *    | count, (collection ID text, DocID text)* | trusted u8 | known u8 | reader text
 * </pre>
 *
 * <p>Older records end after the pairs. A replicator with filters has the version 02 and ends with
 *
 * <pre>
 * | count, (collection ID text, filter as JSON text, whole before u8)*
 * </pre>
 *
 * <p>If some collections are ahead of the cursor, either version continues with
 *
 * <pre>
 * | count, (collection ID text, position varint)*
 * </pre>
 *
 * @param addresses multiaddrs as text
 * @param collectionIds collections that are pushed completely
 * @param docIds documents that are pushed individually
 * @param isActive whether the last push was acknowledged
 * @param since time of the last change of {@code isActive}
 * @param cursor log position up to which everything was pushed, except pending documents and those
 *     that {@code backfill} still covers
 * @param backfill collections whose existing documents are being pushed, with the DocID of the last
 *     one pushed; empty before the first
 * @param isTrusted whether the peer receives protected documents regardless of its identity
 * @param reader the DID that the peer proved at the last push, empty = anonymous, {@code null} =
 *     not asked yet
 * @param filters by collection ID, also removed ones until the existing documents were pushed; the
 *     other collections are pushed whole
 * @param ahead log positions beyond {@code cursor} that collections have reached, because others
 *     have a lower priority or a rate limit
 */
record ReplicatorState(
    List<String> addresses,
    SortedSet<String> collectionIds,
    SortedSet<String> docIds,
    boolean isActive,
    Instant since,
    long cursor,
    SortedMap<String, String> backfill,
    boolean isTrusted,
    @Nullable String reader,
    SortedMap<String, CollectionFilter> filters,
    SortedMap<String, Long> ahead) {
  /** Stands for the individually pushed documents where a collection ID is expected. */
  static final String SINGLE_DOCUMENTS = "";

  private static final int VERSION = 1;
  private static final int VERSION_WITH_FILTERS = 2;

  ReplicatorState {
    addresses = List.copyOf(addresses);
    collectionIds = Collections.unmodifiableSortedSet(new TreeSet<>(collectionIds));
    docIds = Collections.unmodifiableSortedSet(new TreeSet<>(docIds));
    backfill = Collections.unmodifiableSortedMap(new TreeMap<>(backfill));
    filters = Collections.unmodifiableSortedMap(new TreeMap<>(filters));
    ahead = Collections.unmodifiableSortedMap(new TreeMap<>(ahead));
  }

  /**
   * Returns a new replicator that pushes nothing yet. Its peer is neither trusted nor identified.
   */
  static ReplicatorState empty(Instant now, long cursor) {
    return new ReplicatorState(
        List.of(),
        new TreeSet<>(),
        new TreeSet<>(),
        true,
        now,
        cursor,
        new TreeMap<>(),
        false,
        null,
        new TreeMap<>(),
        new TreeMap<>());
  }

  /** Replaces what is pushed and where. Removed collections lose their backfills and filters. */
  ReplicatorState withTargets(
      List<String> newAddresses,
      Collection<String> newCollectionIds,
      Collection<String> newDocIds) {
    var leftBackfill = new TreeMap<>(backfill);
    var leftFilters = new TreeMap<>(filters);
    leftBackfill.keySet().retainAll(newCollectionIds);
    leftFilters.keySet().retainAll(newCollectionIds);
    return new ReplicatorState(
        newAddresses,
        new TreeSet<>(newCollectionIds),
        new TreeSet<>(newDocIds),
        isActive,
        since,
        cursor,
        leftBackfill,
        isTrusted,
        reader,
        leftFilters,
        ahead);
  }

  ReplicatorState withActive(boolean active, Instant now) {
    return active == isActive ? this : with(active, now, backfill, isTrusted, reader);
  }

  ReplicatorState withBackfill(SortedMap<String, String> newBackfill) {
    return with(isActive, since, newBackfill, isTrusted, reader);
  }

  ReplicatorState withTrusted(boolean trusted) {
    return with(isActive, since, backfill, trusted, reader);
  }

  ReplicatorState withReader(String newReader) {
    return with(isActive, since, backfill, isTrusted, newReader);
  }

  private ReplicatorState with(
      boolean active,
      Instant activeSince,
      SortedMap<String, String> newBackfill,
      boolean trusted,
      @Nullable String newReader) {
    return new ReplicatorState(
        addresses,
        collectionIds,
        docIds,
        active,
        activeSince,
        cursor,
        newBackfill,
        trusted,
        newReader,
        filters,
        ahead);
  }

  /** Returns the IDs of the collections, and {@link #SINGLE_DOCUMENTS} if there are any. */
  List<String> flows() {
    List<String> flows = new ArrayList<>(collectionIds);
    if (!docIds.isEmpty()) {
      flows.add(SINGLE_DOCUMENTS);
    }
    return flows;
  }

  /** Returns the log position up to which one of the {@link #flows} was pushed. */
  long position(String flow) {
    return Math.max(cursor, ahead.getOrDefault(flow, 0L));
  }

  /** Returns the state after the log was pushed up to {@code seq} for some of the flows. */
  ReplicatorState withPosition(Set<String> pushed, long seq) {
    var positions = new TreeMap<String, Long>();
    flows().forEach(id -> positions.put(id, Math.max(position(id), pushed.contains(id) ? seq : 0)));
    long least = positions.values().stream().min(Long::compare).orElse(cursor);
    positions.values().removeIf(position -> position == least);
    return new ReplicatorState(
        addresses,
        collectionIds,
        docIds,
        isActive,
        since,
        least,
        backfill,
        isTrusted,
        reader,
        filters,
        positions);
  }

  /**
   * Returns the state after some existing documents of a collection were pushed.
   *
   * @param before the state in which they were selected. Nothing changes if their push has begun
   *     again since
   * @param last the DocID of the last one; {@code null} if these were all
   */
  ReplicatorState withPushed(String collectionId, ReplicatorState before, @Nullable String last) {
    String position = before.backfill.get(collectionId);
    if (position == null
        || !position.equals(backfill.get(collectionId))
        || !filters.equals(before.filters)
        || isTrusted != before.isTrusted
        || !Objects.equals(reader, before.reader)) {
      return this;
    }
    var rest = new TreeMap<>(backfill);
    if (last != null) {
      rest.put(collectionId, last);
      return withBackfill(rest);
    }
    rest.remove(collectionId);
    var tested = new TreeMap<>(filters);
    tested.computeIfPresent(
        collectionId,
        (id, filter) -> filter.isRemoved() ? null : new CollectionFilter(filter.json(), false));
    return withFilters(tested).withBackfill(rest);
  }

  /**
   * Returns the state that pushes the whole log instead of the existing documents.
   *
   * @param before the state in which this was decided. Nothing changes if it selects other
   *     documents
   */
  ReplicatorState rewound(ReplicatorState before) {
    if (!collectionIds.equals(before.collectionIds)
        || !backfill.equals(before.backfill)
        || !filters.equals(before.filters)
        || !docIds.isEmpty()) {
      return this;
    }
    return new ReplicatorState(
        addresses,
        collectionIds,
        docIds,
        isActive,
        since,
        0,
        new TreeMap<>(),
        isTrusted,
        reader,
        filters,
        new TreeMap<>());
  }

  ReplicatorState withFilters(SortedMap<String, CollectionFilter> newFilters) {
    return new ReplicatorState(
        addresses,
        collectionIds,
        docIds,
        isActive,
        since,
        cursor,
        backfill,
        isTrusted,
        reader,
        newFilters,
        ahead);
  }

  /** Restarts pushing the existing documents of those collections that are pushed completely. */
  ReplicatorState restartBackfill(Collection<String> collections) {
    var again = new TreeMap<>(backfill);
    collections.stream().filter(id -> collectionIds.contains(id)).forEach(id -> again.put(id, ""));
    return withBackfill(again);
  }

  /**
   * Returns whether a document is pushed, or the collection's own chain if {@code docId} is null.
   */
  boolean covers(String collectionId, @Nullable DocId docId) {
    return collectionIds.contains(collectionId) || (docId != null && docIds.contains(docId.text()));
  }

  /** Returns whether only matching documents of a collection are pushed. */
  boolean isFiltered(String collectionId) {
    return !filter(collectionId).equals(CollectionFilter.NONE);
  }

  /** Returns the filter of a collection as JSON; {@link CollectionFilter#NONE} if it has none. */
  String filter(String collectionId) {
    CollectionFilter filter = filters.get(collectionId);
    return filter == null ? CollectionFilter.NONE : filter.json();
  }

  /** Returns whether existing documents of a collection may have been pushed. */
  boolean hasPushed(String collectionId) {
    return collectionIds.contains(collectionId) && !"".equals(backfill.get(collectionId));
  }

  boolean isEmpty() {
    return collectionIds.isEmpty() && docIds.isEmpty();
  }

  byte[] encode() {
    var out = new ByteSink().octet(filters.isEmpty() ? VERSION : VERSION_WITH_FILTERS);
    out.bool(isActive);
    out.varint(since.getEpochSecond()).varint(since.getNano()).varint(cursor);
    write(out, addresses);
    write(out, collectionIds);
    write(out, docIds);
    out.varint(backfill.size());
    backfill.forEach((collectionId, docId) -> out.text(collectionId).text(docId));
    out.bool(isTrusted).bool(reader != null).text(reader == null ? "" : reader);
    if (!filters.isEmpty()) {
      out.varint(filters.size());
      filters.forEach((collectionId, filter) ->
          out.text(collectionId).text(filter.json()).bool(filter.wasWhole()));
    }
    if (!ahead.isEmpty()) {
      out.varint(ahead.size());
      ahead.forEach((collectionId, position) -> out.text(collectionId).varint(position));
    }
    return out.toBytes();
  }

  private static void write(ByteSink out, Collection<String> texts) {
    out.varint(texts.size());
    texts.forEach(out::text);
  }

  static ReplicatorState decode(Bytes stored) {
    var in = new ByteSource(stored.unsafeArray());
    int version = in.octet();
    if (version != VERSION && version != VERSION_WITH_FILTERS) {
      throw ByteSource.corrupt(null);
    }
    boolean isActive = in.octet() == 1;
    Instant since = Instant.ofEpochSecond(in.varint(), in.small());
    long cursor = in.varint();
    List<String> addresses = in.list(ByteSource::text);
    var collectionIds = new TreeSet<>(in.list(ByteSource::text));
    var docIds = new TreeSet<>(in.list(ByteSource::text));
    var backfill = new TreeMap<String, String>();
    for (int i = in.count(); i > 0; i--) {
      backfill.put(in.text(), in.text());
    }
    boolean isTrusted = !in.isAtEnd() && in.octet() == 1;
    boolean isReaderKnown = !in.isAtEnd() && in.octet() == 1;
    String reader = in.isAtEnd() ? "" : in.text();
    var filters = new TreeMap<String, CollectionFilter>();
    if (version == VERSION_WITH_FILTERS) {
      for (int i = in.count(); i > 0; i--) {
        filters.put(in.text(), new CollectionFilter(in.text(), in.octet() == 1));
      }
    }
    var ahead = new TreeMap<String, Long>();
    for (int i = in.isAtEnd() ? 0 : in.count(); i > 0; i--) {
      ahead.put(in.text(), in.varint());
    }
    return new ReplicatorState(
        addresses,
        collectionIds,
        docIds,
        isActive,
        since,
        cursor,
        backfill,
        isTrusted,
        isReaderKnown ? reader : null,
        filters,
        ahead);
  }
}
