package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  private static final int NAME_CHARS_MAX = 300;

  /** The DID of the reader, and the ID of the other feed. */
  private static final Codec<Map.Entry<String, String>> READER = Codec.TEXT.and(Codec.TEXT);

  /** By the reader and the scope. A history follows the epoch second of its last change. */
  private static final LocalTable<
          Map.Entry<Map.Entry<String, String>, String>, Map.Entry<Long, MarkHistory>>
      HISTORIES =
          LocalTable.of(
              RecordKind.FEED_MARK,
              READER.and(Codec.TEXT),
              Codec.VARINT.and(new Codec<>(FeedMarks::write, FeedMarks::read)));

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
        .anyMatch(collection ->
            ForgottenCommits.of(transaction.markers().of(collection.collectionId(), docId))
                .contains(commit));
  }

  /** Returns the marks that relate to another feed, by their scope, such as a collection. */
  public Map<String, MarkHistory> list(String otherFeedId, Principal principal) {
    Map<String, MarkHistory> histories = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      HISTORIES
          .startingWith(READER, Map.entry(principal.did(), otherFeedId))
          .all(transaction.local())
          .forEach((key, stored) -> histories.put(key.getValue(), stored.getValue()));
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
    ConflictRetry.OWN.run(() -> {
      try (Transaction transaction = database.begin(Origin.LOCAL)) {
        long newest = transaction.log().newestSeq();
        marks.forEach((scope, mark) -> {
          check(otherFeedId, scope, mark, newest);
          put(transaction.local(), Map.entry(Map.entry(principal.did(), otherFeedId), scope), mark);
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

  private void put(
      LocalState local, Map.Entry<Map.Entry<String, String>, String> key, MarkHistory.Mark mark) {
    Optional<MarkHistory> stored = HISTORIES.get(local, key).map(Map.Entry::getValue);
    if (stored.isEmpty()) {
      HISTORIES.makeRoom(local, RecordKind.FEED_MARK.max(), Map.Entry::getKey);
    }
    HISTORIES.put(
        local,
        key,
        Map.entry(clock.instant().getEpochSecond(), stored.orElse(MarkHistory.EMPTY).with(mark)));
  }

  private static void write(MarkHistory history, ByteSink out) {
    history.marks().forEach(each -> out.varint(each.seq()).varint(each.otherSeq()));
  }

  private static MarkHistory read(ByteSource in) {
    List<MarkHistory.Mark> marks = new ArrayList<>();
    while (!in.isAtEnd()) {
      marks.add(new MarkHistory.Mark(in.varint(), in.varint()));
    }
    return new MarkHistory(marks);
  }
}
