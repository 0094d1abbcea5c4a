package io.defradb.db.feed;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogEntry.Kind;
import io.defradb.db.log.LogEntry.Op;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the log entries of one transaction so that the change feed reports one change for each
 * document. The results are in the order of each document's last entry. A document that is created
 * and deleted in one transaction yields two entries. Entries that are not changes of a document
 * stay unchanged. Not thread-safe.
 */
final class TransactionFold {
  private final List<@Nullable FoldedEntry> places = new ArrayList<>();
  private final Map<DocId, Integer> open = new HashMap<>();

  void add(LogEntry entry) {
    DocId docId = entry.docId();
    boolean isDelete = entry.op() == Op.DELETE;
    if (entry.kind() != Kind.DOCUMENT || docId == null || entry.isDeleted() && !isDelete) {
      places.add(FoldedEntry.of(entry));
      return;
    }
    Integer place = isDelete ? open.remove(docId) : open.put(docId, places.size());
    FoldedEntry known = place == null ? null : places.get(place);
    if (place == null || known == null || isDelete && known.op() == Op.CREATE) {
      places.add(FoldedEntry.of(entry));
    } else {
      places.set(place, null);
      places.add(known.followedBy(entry));
    }
  }

  int size() {
    return places.size();
  }

  /** Passes on all folded entries and clears this object. */
  void drainTo(Consumer<FoldedEntry> consumer) {
    for (FoldedEntry entry : places) {
      if (entry != null) {
        consumer.accept(entry);
      }
    }
    places.clear();
    open.clear();
  }
}
