package io.defradb.db.feed;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/** Stores the {@link Publication}s of source connectors. */
public final class Publications {
  private static final int PER_COLLECTION_MAX = RecordKind.PUBLICATION.max();
  private static final LocalTable<Bytes, Publication> PUBLICATIONS =
      LocalTable.keyed(
          RecordKind.PUBLICATION,
          Codec.BYTES,
          key -> Codec.ofBytes(Publication::value, it -> Publication.decode(key, it)));

  private Publications() {}

  /** Returns the publications of a collection, given by name. */
  public static List<Publication> of(LocalState local, String collection) {
    return PUBLICATIONS.startingWith(Codec.TEXT, collection).values(local);
  }

  /** Returns the publications of all collections. */
  public static List<Publication> all(LocalState local) {
    return PUBLICATIONS.values(local);
  }

  /** Returns whether no erasure waits for the later publications that the earlier have settled. */
  public static boolean haveOnlyAdvanced(List<Publication> earlier, List<Publication> later) {
    return earlier.size() == later.size()
        && IntStream.range(0, later.size()).allMatch(i -> later.get(i).continues(earlier.get(i)));
  }

  /** Adds a task's report to the stored record. Throws BUSY if there are too many records. */
  static void update(LocalState local, Publication report) {
    Publication stored = PUBLICATIONS.get(local, report.key()).orElse(null);
    if (stored == null) {
      makeRoom(local, report.collection());
    }
    PUBLICATIONS.putIfChanged(
        local, report.key(), stored == null ? report : stored.updatedBy(report));
  }

  private static void makeRoom(LocalState local, String collection) {
    List<Publication> all = of(local, collection);
    if (all.size() >= PER_COLLECTION_MAX) {
      Publication unused =
          all.stream()
              .filter(Publication::isReleased)
              .findFirst()
              .orElseThrow(() ->
                  new DefraException(
                      ErrorCode.BUSY,
                      "too many connectors have published the collection",
                      "Name",
                      collection));
      PUBLICATIONS.delete(local, unused.key());
    }
  }

  /**
   * Ends the wait of erasures for a connector. If it reports again, those after {@code seq} wait.
   */
  static void release(LocalState local, String connector, long seq) {
    for (Publication publication : all(local)) {
      if (publication.connector().equals(connector) && !publication.isReleased()) {
        PUBLICATIONS.put(local, publication.key(), publication.released(seq));
      }
    }
  }
}
