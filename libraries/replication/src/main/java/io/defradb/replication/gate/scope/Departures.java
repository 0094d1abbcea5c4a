package io.defradb.replication.gate.scope;

import io.defradb.cache.LruMap;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.document.DocId;
import java.util.Map;

/**
 * Finds the log entry with which a document has left a filter. It undoes the changes of the fields
 * that the filter reads, newest first, until the document matches. A move into the filter that has
 * lost a conflict counts as a departure, too: another hub may have received it first, and sent the
 * document. Thread-safe.
 */
final class Departures {
  /** Maximum number of undone blocks. An earlier departure is not found, so nothing is shared. */
  private static final int BLOCKS_MAX = 1_000;

  /** Number of undone blocks from which a result is cached. */
  private static final int CACHED_FROM = 8;

  private static final int CACHED_MAX = 10_000;

  /** Guarded by itself. */
  private final Map<Key, Result> cached = new LruMap<>(CACHED_MAX);

  private record Key(DocumentFilter.Test test, DocId docId) {}

  /** The departure that was found when {@code newest} was the last entry of the log. */
  private record Result(long newest, long departure) {
    static final Result NONE = new Result(0, 0);
  }

  /** Returns the entry's sequence number for a document that does not match; 0 if it never did. */
  long find(PastDocument document, DocumentFilter.Test test) {
    var key = new Key(test, document.docId());
    Result known;
    synchronized (cached) {
      known = cached.get(key);
    }
    long newest = document.newestSeq();
    boolean isUsable = known != null && known.newest <= newest;
    long departure = search(document, test, known != null && isUsable ? known : Result.NONE);
    if (document.isCut()) {
      return 0;
    }
    if (isUsable || document.countUndone() >= CACHED_FROM) {
      synchronized (cached) {
        cached.put(key, new Result(newest, departure));
      }
    }
    return departure;
  }

  /**
   * Returns whether the history proves that a document has matched a filter at some time from just
   * before the entry {@code fromSeq} until the entry {@code toSeq}.
   */
  static boolean wasInside(
      PastDocument document, DocumentFilter.Test test, long fromSeq, long toSeq) {
    boolean matches = test.predicate().test(document::value);
    while (document.lastChangeOfReadFields() > toSeq) {
      if (document.countUndone() > BLOCKS_MAX
          || !document.rewindBefore(document.lastChangeOfReadFields())) {
        return false;
      }
      matches = test.predicate().test(document::value);
    }
    return (matches || search(document, test, Result.NONE) >= fromSeq) && !document.isCut();
  }

  /** Returns whether the history proves that a document has never matched a filter. */
  static boolean wasNeverInside(PastDocument document, DocumentFilter.Test test) {
    return !test.predicate().test(document::value)
        && search(document, test, Result.NONE) == 0
        && !document.isCut()
        && document.countUndone() <= BLOCKS_MAX;
  }

  private static long search(PastDocument document, DocumentFilter.Test test, Result known) {
    long departure = 0;
    while (!test.predicate().test(document::value)) {
      departure = document.lastChangeOfReadFields();
      if (departure <= known.newest) {
        return known.departure;
      }
      long seq = departure;
      if (test.predicate().test(name -> document.valueWrittenBy(seq, name))) {
        return departure;
      }
      if (document.countUndone() > BLOCKS_MAX || !document.rewindBefore(departure)) {
        return 0;
      }
    }
    return departure;
  }
}
