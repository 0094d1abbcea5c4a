package io.defradb.db.merge;

import io.defradb.cache.LruMap;
import io.defradb.db.CommitAccess;
import io.defradb.db.OfferedCommit;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Creates and counts the errors that reject the deliveries of peers. They have the code
 * NOT_ADMITTED, and the same commit may be accepted later. Thread-safe.
 */
public final class Rejections {
  /** Begins the message of a rejection. Senders recognize the cause by it. */
  public static final String MESSAGE = "the receiving node does not admit the commit";

  private static final String OUTSIDE_FILTER =
      "the document is outside the filter of its author's flows";
  private static final int PEERS_MAX = 8;

  private final LongAdder count = new LongAdder();

  /** The last commit of each peer that was outside a filter. Guarded by itself. */
  private final Map<String, Rejection> recent = new LruMap<>(PEERS_MAX);

  /** A commit that a peer has delivered, and why it was rejected. */
  public record Rejection(String peerId, Cid commit, String reason) {}

  /** Rejects a peer that may not write a collection. */
  public DefraException ofSender(CollectionVersion collection) {
    return reject("the sending node may not write " + collection.name());
  }

  /** Rejects a commit whose author may not write its collection. */
  public DefraException ofAuthor(OfferedCommit commit) {
    String author = commit.author();
    return reject(
        author == null
            ? "it or one of its ancestors is not signed"
            : "its history has a commit of "
                + author
                + ", which is unknown, revoked or may not write "
                + commit.collection().name());
  }

  /** Rejects a request with a commit outside the filter of its author. */
  public DefraException ofFilter(MergeRequest request, OfferedCommit commit) {
    DocId docId = Objects.requireNonNull(CommitAccess.docId(commit.block().delta()));
    String reason =
        OUTSIDE_FILTER + ". Collection: " + commit.collection().name() + ", DocID: " + docId.text();
    synchronized (recent) {
      recent.put(request.peerId(), new Rejection(request.peerId(), request.cid(), reason));
    }
    return reject(OUTSIDE_FILTER);
  }

  private DefraException reject(String reason) {
    count.increment();
    return new DefraException(ErrorCode.NOT_ADMITTED, MESSAGE + ": " + reason);
  }

  /** Returns the number of rejections since the start. */
  public long count() {
    return count.sum();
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
}
