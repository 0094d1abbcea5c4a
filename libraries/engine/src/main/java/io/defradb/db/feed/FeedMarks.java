package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relates this node's change feed to the feeds of its replicas, so that a reader can continue here
 * when its node is lost. Readers compare the logs and store the resulting marks. Each identity has
 * its own marks, because identities see different commits. Thread-safe.
 *
 * <pre>
 * 'm' DID text, other feed text, scope text -> epoch second varint, (seq varint, other seq varint)*
 * </pre>
 */
public final class FeedMarks {
  private static final int HISTORIES_MAX = 10_000;
  private static final int NAME_CHARS_MAX = 300;
  private static final byte[] PREFIX = {'m'};

  private final Database database;
  private final Supplier<String> feedId;
  private final InstantSource clock;

  /** Creates the marks of the feed whose current ID {@code feedId} returns. */
  public FeedMarks(Database database, Supplier<String> feedId, InstantSource clock) {
    this.database = database;
    this.feedId = feedId;
    this.clock = clock;
  }

  public String feedId() {
    return feedId.get();
  }

  /**
   * The place of a commit in the log.
   *
   * @param seq 0 if the commit is not applied, or not visible
   * @param time when this node has applied it; {@code null} if the log lacks its entry
   */
  public record Location(long seq, @Nullable Instant time) {
    private static final Location UNKNOWN = new Location(0, null);
  }

  /**
   * Finds commits. Erasures and removed commits have the end of the log as their number.
   *
   * @param docIds the document of each commit, without which removed commits are unknown; may be
   *     empty
   */
  public List<Location> locate(List<Cid> commits, List<DocId> docIds, Principal principal) {
    try (Transaction transaction = database.beginSynced()) {
      var access = new CommitAccess(transaction, principal);
      var removed = new Location(transaction.log().newestSeq(), null);
      List<Location> found = new ArrayList<>();
      for (int i = 0; i < commits.size(); i++) {
        Cid cid = commits.get(i);
        LogEntry entry = transaction.commits().entry(cid).orElse(null);
        if (entry != null) {
          found.add(
              cid.equals(entry.cid()) && entry.docId() != null && access.isVisible(entry.docId())
                  ? new Location(entry.seq(), entry.time())
                  : Location.UNKNOWN);
        } else {
          found.add(
              i < docIds.size()
                      && isRemoved(transaction, docIds.get(i), cid)
                      && access.isVisible(docIds.get(i))
                  ? removed
                  : Location.UNKNOWN);
        }
      }
      return found;
    }
  }

  private static boolean isRemoved(Transaction transaction, DocId docId, Cid commit) {
    return transaction.catalog().active().stream()
        .anyMatch(
            collection ->
                ForgottenCommits.of(transaction.markers().of(collection.collectionId(), docId))
                    .contains(commit));
  }

  /** Returns the marks that relate to another feed, by their scope, such as a collection. */
  public Map<String, MarkHistory> list(String otherFeedId, Principal principal) {
    Map<String, MarkHistory> histories = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      for (LocalState.Entry entry :
          transaction.local().list(Space.HUB, prefix(otherFeedId, principal).toBytes())) {
        var key = new ByteSource(entry.key());
        key.octet();
        key.text();
        key.text();
        histories.put(key.text(), decode(entry.value()));
      }
    }
    return histories;
  }

  /**
   * Adds a mark to each scope. Beyond the limit of histories, the least recently changed is
   * removed.
   *
   * @param meantFeedId the feed that the caller has read
   * @throws DefraException FEED_GONE, INVALID_ARGUMENT
   */
  public void add(
      String meantFeedId,
      String otherFeedId,
      Map<String, MarkHistory.Mark> marks,
      Principal principal) {
    if (!meantFeedId.equals(feedId.get())) {
      throw new DefraException(ErrorCode.FEED_GONE, "the marks are for another feed");
    }
    ConflictRetry.OWN.run(
        () -> {
          try (Transaction transaction = database.begin(Origin.LOCAL)) {
            long newest = transaction.log().newestSeq();
            marks.forEach(
                (scope, mark) -> {
                  check(otherFeedId, scope, mark, newest);
                  put(
                      transaction.local(),
                      prefix(otherFeedId, principal).text(scope).toBytes(),
                      mark);
                });
            transaction.commit();
            return true;
          }
        });
  }

  private static void check(String otherFeedId, String scope, MarkHistory.Mark mark, long newest) {
    if (otherFeedId.isEmpty() || Math.max(otherFeedId.length(), scope.length()) > NAME_CHARS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a name of a mark is empty or too long",
          "Max",
          NAME_CHARS_MAX);
    }
    if (mark.seq() < 0 || mark.seq() > newest || mark.otherSeq() < 0) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a mark is outside the feed", "Seq", mark.seq());
    }
  }

  private void put(LocalState local, byte[] key, MarkHistory.Mark mark) {
    byte[] stored = local.get(Space.HUB, key);
    if (stored == null && local.count(Space.HUB, PREFIX) >= HISTORIES_MAX) {
      local.list(Space.HUB, PREFIX).stream()
          .min(Comparator.comparingLong(entry -> new ByteSource(entry.value()).varint()))
          .ifPresent(oldest -> local.delete(Space.HUB, oldest.key()));
    }
    var value = new ByteSink().varint(clock.instant().getEpochSecond());
    MarkHistory history = stored == null ? MarkHistory.EMPTY : decode(stored);
    history.with(mark).marks().forEach(each -> value.varint(each.seq()).varint(each.otherSeq()));
    local.put(Space.HUB, key, value.toBytes());
  }

  private static ByteSink prefix(String otherFeedId, Principal principal) {
    return new ByteSink().octet(PREFIX[0]).text(principal.did()).text(otherFeedId);
  }

  private static MarkHistory decode(byte[] value) {
    var in = new ByteSource(value);
    in.varint();
    List<MarkHistory.Mark> marks = new ArrayList<>();
    while (!in.isAtEnd()) {
      marks.add(new MarkHistory.Mark(in.varint(), in.varint()));
    }
    return new MarkHistory(marks);
  }
}
