package io.defradb.replication.gate.reader;

import io.defradb.acp.DocumentRights;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.UnloggedRights;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads one response of the rights protocol from a snapshot. Not thread-safe. */
final class RightsPageBuilder {

  private static final Logger LOG = Loggers.get("net");
  private static final int BYTES_MAX = 128 << 10;
  private static final int EXAMINED_MAX = 10_000;
  private static final int UNLOGGED_MAX = 1_000;

  private final PeerView view;
  private final Transaction transaction;
  private final KnownRights known;
  private final SortedMap<String, Offer> offers;
  private final List<RightsEntry> entries = new ArrayList<>();
  private final Set<DocId> added = new HashSet<>();
  private long bytes;
  private int examined;
  private DocId lastExamined = ChainHeads.COLLECTION;
  private @Nullable DocId unexamined;

  /** Creates a builder for the offers by collection ID. */
  RightsPageBuilder(PeerView view, KnownRights known, SortedMap<String, Offer> offers) {
    this.view = view;
    this.transaction = view.transaction();
    this.known = known;
    this.offers = offers;
  }

  /** Returns the rights of named documents in their order, and also reports closed ones. */
  RightsPage lookup(String collectionId, List<DocId> docIds) {
    Offer offer = offers.get(collectionId);
    for (DocId docId : docIds) {
      if (isFull()) {
        return new RightsPage(entries, Bytes.EMPTY, true);
      }
      if (offer != null && offer.documents().test(docId)) {
        add(offer, docId, true);
      } else if (!view.sharesRights()) {
        mark(collectionId, docId).ifPresent(rights -> add(collectionId, docId, rights));
      }
    }
    return new RightsPage(entries, Bytes.EMPTY, false);
  }

  /**
   * Says whether a document outside the offers is protected; empty if this node has it without
   * rights. A hidden document and an absent one get the same response.
   */
  private Optional<DocumentRights> mark(String collectionId, DocId docId) {
    CollectionVersion collection = view.collection(collectionId).orElse(null);
    if (collection != null && collection.policy() == null) {
      return Optional.empty();
    }
    if (collection == null
        || (transaction.commits().tip(collection, docId).isEmpty()
            && transaction.markers().of(collectionId, docId).eviction() == null)
        || !view.rights(collection).maySeeGrants(docId)) {
      return Optional.of(known.closed());
    }
    if (transaction.access().isExternal()) {
      return Optional.ofNullable(transaction.access().owner(collection, docId))
          .map(owner -> known.closed());
    }
    return known.find(transaction, collection, docId).map(rights -> limited(docId, rights));
  }

  RightsPage changes(Bytes after) {
    if (offers.isEmpty()) {
      return RightsPage.EMPTY;
    }
    LogReader log = transaction.log();
    RightsPosition position =
        addExisting(RightsPosition.resume(after, Offer.hash(offers.values()), log));
    long seq = addChanged(LogPosition.seq(position.log(), log));
    var unlogged = new UnloggedRights(transaction);
    long stamp = addUnlogged(unlogged, position.unlogged());
    return new RightsPage(
        entries,
        position.after(seq, log, stamp).encode(),
        position.collection() < offers.size() || seq < log.newestSeq() || stamp < unlogged.last());
  }

  /** Returns the stamp of the last change that was examined. */
  private long addUnlogged(UnloggedRights unlogged, long after) {
    long stamp = Math.min(after, unlogged.last()); // it is greater after a restore
    for (UnloggedRights.Change change : unlogged.after(stamp, UNLOGGED_MAX)) {
      if (isFull()) {
        break;
      }
      stamp = change.stamp();
      Offer offer = offers.get(change.collectionId());
      if (offer != null && !added.contains(change.docId())) {
        addIfOffered(offer, change.docId());
      }
    }
    return stamp;
  }

  private RightsPosition addExisting(RightsPosition position) {
    List<Offer> all = List.copyOf(offers.values());
    DocId from = position.next();
    for (int i = position.collection(); i < all.size(); i++) {
      Offer offer = all.get(i);
      lastExamined = from;
      transaction
          .slices()
          .scanHeads(
              offer.collection(),
              offer.slices(),
              from,
              null,
              (docId, heads) -> examine(offer, docId));
      if (unexamined != null) {
        return position.at(i, unexamined);
      }
      from = ChainHeads.COLLECTION;
    }
    return position.at(all.size(), from);
  }

  /** Returns whether to continue. A position names a prefix only, and so no protected document. */
  private boolean examine(Offer offer, DocId docId) {
    if (isFull()) {
      DocId rounded = ChainHeads.roundDown(docId);
      if (rounded.compareTo(lastExamined) > 0) {
        unexamined = rounded;
        return false;
      }
    }
    examined++;
    lastExamined = docId;
    addIfOffered(offer, docId);
    return true;
  }

  private void addIfOffered(Offer offer, DocId docId) {
    if (offer.documents().test(docId)) {
      add(offer, docId, false);
    } else if (offer.former().test(docId)) {
      added.add(docId);
      known
          .find(transaction, offer.collection(), docId)
          .map(rights -> limited(docId, rights.withoutGrants()))
          .filter(rights -> !rights.relationships().isEmpty())
          .ifPresent(rights -> add(offer.collection().collectionId(), docId, rights));
    }
  }

  /** Returns the sequence number of the last log entry that was examined. */
  private long addChanged(long after) {
    long seq = after;
    List<Slice> slices = offers.values().stream().flatMap(it -> it.slices().stream()).toList();
    try (LogCursor log = transaction.slices().after(after, slices)) {
      for (LogEntry entry = log.next(); entry != null && !isFull(); entry = log.next()) {
        examined++;
        seq = entry.seq();
        DocId docId = entry.docId();
        Offer offer = offers.get(LoggedCollection.id(transaction, entry));
        if (docId != null && offer != null && !added.contains(docId) && offer.isAffectedBy(entry)) {
          addIfOffered(offer, docId);
        }
      }
    }
    return seq;
  }

  private void add(Offer offer, DocId docId, boolean isClosedIncluded) {
    added.add(docId);
    known
        .find(transaction, offer.collection(), docId)
        .map(rights -> limited(docId, rights))
        .filter(rights -> isClosedIncluded || !rights.isClosed())
        .map(rights ->
            view.rights(offer.collection()).maySeeGrants(docId) ? rights : rights.withoutGrants())
        .ifPresent(rights -> add(offer.collection().collectionId(), docId, rights));
  }

  private void add(String collectionId, DocId docId, DocumentRights rights) {
    bytes += rights.size();
    entries.add(new RightsEntry(collectionId, docId, rights));
  }

  private static DocumentRights limited(DocId docId, DocumentRights rights) {
    if (rights.size() <= RightsPage.RIGHTS_BYTES_MAX) {
      return rights;
    }
    LOG.atWarn()
        .addKeyValue("DocID", docId)
        .log("Not sending the rights of a document: it has too many relationships");
    return new DocumentRights(DocumentRights.CLOSED, rights.creator());
  }

  private boolean isFull() {
    return bytes >= BYTES_MAX || examined >= EXAMINED_MAX;
  }

  /**
   * The position of a peer in this node's list of document rights. The server first lists the
   * existing documents, and then follows its log from where it began to list.
   *
   * @param offers hash of everything that decides which documents are listed
   * @param log a {@link LogPosition}
   * @param collection index of the collection whose existing documents come next
   * @param next the DocID at which that collection continues
   * @param unlogged the last stamp of {@link UnloggedRights} that was read
   */
  private record RightsPosition(
      Bytes offers, Bytes log, int collection, DocId next, long unlogged) {
    /**
     * Returns the peer's position, or the beginning if it belongs to other offers or another log.
     */
    static RightsPosition resume(Bytes encoded, Bytes offers, LogReader log) {
      var in = new ByteSource(encoded.unsafeArray());
      if (!in.isAtEnd() && in.prefixed().equals(offers)) {
        var position =
            new RightsPosition(
                offers,
                in.prefixed(),
                in.small(),
                ChainCodec.docId(in),
                in.isAtEnd() ? 0 : in.varint());
        if (LogPosition.seq(position.log, log) > 0) {
          return position;
        }
      }
      return new RightsPosition(
          offers, LogPosition.after(log.newestSeq(), log), 0, ChainHeads.COLLECTION, 0);
    }

    RightsPosition at(int index, DocId docId) {
      return new RightsPosition(offers, log, index, docId, unlogged);
    }

    RightsPosition after(long seq, LogReader reader, long stamp) {
      return new RightsPosition(offers, LogPosition.after(seq, reader), collection, next, stamp);
    }

    Bytes encode() {
      var out = new ByteSink().prefixed(offers).prefixed(log).varint(collection);
      ChainCodec.write(out, next);
      return Bytes.wrap(out.varint(unlogged).toBytes());
    }
  }
}
