package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.GenericStatisticsFile;
import org.apache.iceberg.StatisticsFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateStatistics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the lists of erased and deleted documents from the orphan removal of other programs,
 * which delete every file that the table's metadata does not name. The lists are registered as
 * statistics without content, under negative snapshot IDs. No reader selects those, and no expiry
 * removes them. A catalog may reject such IDs, so a table also works without its lists.
 */
final class DocumentLists {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentLists.class);

  /** Orphan removal spares young files, so the list of deletes need not be registered at once. */
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private static final Duration BACKOFF = Duration.ofHours(1);

  /** Iceberg uses -1 for "no snapshot". */
  private static final long FIRST_ID = -2;

  private long dueNanos = System.nanoTime();
  private long erasedCount;

  /** Registers the current lists if that is due. */
  void register(TableVersion version) {
    Table table = version.table();
    Position position = version.position();
    List<String> lists = position.files();
    List<StatisticsFile> own =
        table.statisticsFiles().stream().filter(it -> it.snapshotId() <= FIRST_ID).toList();
    if (own.stream().map(StatisticsFile::path).collect(Collectors.toSet()).equals(Set.copyOf(lists))
        || (System.nanoTime() - dueNanos < 0 && erasedCount == position.erasedCount())) {
      return;
    }
    try {
      UpdateStatistics update = table.updateStatistics();
      own.forEach(file -> update.removeStatistics(file.snapshotId()));
      for (int i = 0; i < lists.size(); i++) {
        long bytes = table.io().newInputFile(lists.get(i)).getLength();
        update.setStatistics(
            new GenericStatisticsFile(FIRST_ID - i, lists.get(i), bytes, 0, List.of()));
      }
      update.commit();
      dueNanos = System.nanoTime() + INTERVAL.toNanos();
    } catch (ConflictException e) {
      return; // The next step of maintenance registers the lists.
    } catch (RuntimeException e) {
      LOG.warn(
          "Registering the lists of erased and deleted documents of the table {} failed. Do not let"
              + " other programs remove its orphan files",
          table.name(),
          e);
      dueNanos = System.nanoTime() + BACKOFF.toNanos();
    }
    erasedCount = position.erasedCount();
  }

  /** Commits a position without the lists that no longer exist. Returns false if all exist. */
  static boolean forgetMissing(TableVersion version) throws IOException {
    Table table = version.table();
    Position position = version.position();
    List<String> missing = new ArrayList<>(position.files());
    missing.removeIf(location -> table.io().newInputFile(location).exists());
    if (missing.isEmpty()) {
      return false;
    }
    Position next =
        position.withDeleted(
            position.deleted().stream().filter(it -> !missing.contains(it.location())).toList());
    Position.Erased erased = position.erased();
    if (erased != null && missing.contains(erased.location())) {
      next = next.withErased(new Position.Erased("", erased.count()));
    }
    version.commit(table.newFastAppend(), next);
    LOG.error(
        "Another program has deleted {}, which listed erased or deleted documents of the table {}."
            + " The table continues, but an old event can now bring such a document back",
        missing,
        table.name());
    return true;
  }
}
