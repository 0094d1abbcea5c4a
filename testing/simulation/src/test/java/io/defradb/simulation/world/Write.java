package io.defradb.simulation.world;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A write that a node has accepted.
 *
 * @param number its position among all writes, from 1
 * @param values the new values of registers, and the increments of counters
 * @param site the document's site before the write, or after a create
 * @param authorSite the author's label at that time
 */
public record Write(
    int number,
    Member author,
    Type type,
    DocId docId,
    Cid cid,
    Kind kind,
    Map<String, Object> values,
    @Nullable Object site,
    String authorSite,
    Duration time) {
  /** The effect of a write on its author's copy. */
  public enum Kind {
    CREATE,
    UPDATE,
    DELETE
  }

  @Override
  public String toString() {
    return "#%d (%s %ss %s %s %s)"
        .formatted(
            number,
            author,
            kind.name().toLowerCase(Locale.ROOT),
            type,
            Ledger.brief(docId),
            values);
  }
}
