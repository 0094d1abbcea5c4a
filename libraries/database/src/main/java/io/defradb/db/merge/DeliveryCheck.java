package io.defradb.db.merge;

import io.defradb.cache.LruMap;
import io.defradb.db.BlockMerger;
import io.defradb.db.Catalog;
import io.defradb.db.WriteFilter;
import io.defradb.db.WriteFilters;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link DeliveryRules} and counts the rejections. A rejection has the code NOT_ADMITTED,
 * and the same commit may be accepted later. Thread-safe.
 */
public final class DeliveryCheck {
  /** Begins the message of a rejection. Senders recognize the cause by it. */
  public static final String MESSAGE = "the receiving node does not admit the commit";

  private static final String OUTSIDE_FILTER =
      "the document is outside the filter of its author's flows";
  private static final int PEERS_MAX = 8;

  private final DeliveryRules rules;
  private final LongAdder rejections = new LongAdder();

  /** The last rejection of each peer. Guarded by itself. */
  private final Map<String, Rejection> recent = new LruMap<>(PEERS_MAX);

  /** A commit that a peer has delivered, and why it was rejected. */
  public record Rejection(String peerId, Cid commit, String reason) {}

  DeliveryCheck(DeliveryRules rules) {
    this.rules = rules;
  }

  /** Returns whether the peer may deliver commits of the collection. */
  public boolean isReceived(String peerId, CollectionVersion collection) {
    return !rules.isEnforced() || rules.receives(peerId, collection);
  }

  /** Throws NOT_ADMITTED unless the peer may deliver commits of the collection. */
  public void requireReceived(String peerId, CollectionVersion collection) {
    if (!isReceived(peerId, collection)) {
      throw rejection("the sending node may not write " + collection.name());
    }
  }

  /** Makes a merger check every commit, if the rules are enforced. */
  void guard(BlockMerger merger, MergeRequest request, Catalog catalog) {
    String peerId = request.peerId();
    if (rules.isEnforced()) {
      merger.guard((collection, signer) -> requireAdmitted(peerId, collection, signer));
      if (rules.filtersWrites(peerId)) {
        merger.restrict(new Filters(request, catalog));
      }
    }
  }

  private void requireAdmitted(
      String peerId, CollectionVersion collection, @Nullable String signer) {
    requireReceived(peerId, collection);
    if (!rules.admitsSigner(peerId, collection, signer == null ? "" : signer)) {
      throw rejection(
          signer == null
              ? "it or one of its ancestors is not signed"
              : "its history has a commit of "
                  + signer
                  + ", which is unknown, revoked or may not write "
                  + collection.name());
    }
  }

  private DefraException rejection(String reason) {
    rejections.increment();
    return new DefraException(ErrorCode.NOT_ADMITTED, MESSAGE + ": " + reason);
  }

  /** Returns the number of rejections since the start. */
  public long countRejections() {
    return rejections.sum();
  }

  /**
   * Returns the last commit outside a filter, for each of the last few peers that have sent one.
   */
  public List<Rejection> recentOutsideFilters() {
    synchronized (recent) {
      return List.copyOf(recent.values());
    }
  }

  /** Returns whether a merge has failed because of the filter of a commit's author. */
  public static boolean isOutsideFilter(DefraException failure) {
    return failure.code() == ErrorCode.NOT_ADMITTED
        && failure.getMessage().contains(OUTSIDE_FILTER);
  }

  /** The filters for one request. */
  private final class Filters implements WriteFilters {
    private final MergeRequest request;
    private final Catalog catalog;
    private final DeliveryRules cached =
        rules instanceof CachedDeliveryRules ? rules : new CachedDeliveryRules(rules);

    Filters(MergeRequest request, Catalog catalog) {
      this.request = request;
      this.catalog = catalog;
    }

    @Override
    public Cid tip() {
      return request.cid();
    }

    @Override
    public Optional<WriteFilter> of(
        CollectionVersion collection, @Nullable Origin origin, @Nullable String signer) {
      return cached.writeFilter(
          origin == null ? new Origin.Remote(request.peerId()) : origin,
          collection,
          Objects.requireNonNullElse(signer, ""),
          catalog);
    }

    @Override
    public DefraException reject(CollectionVersion collection, DocId docId) {
      String reason =
          OUTSIDE_FILTER + ". Collection: " + collection.name() + ", DocID: " + docId.text();
      synchronized (recent) {
        recent.put(request.peerId(), new Rejection(request.peerId(), request.cid(), reason));
      }
      return rejection(OUTSIDE_FILTER);
    }
  }
}
