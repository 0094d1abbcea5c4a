package io.defradb.cli.load;

import io.defradb.cli.rows.RowSource;
import io.defradb.file.DiskMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the DocIDs in relations that name no document. A document that was changed before its
 * export gets another DocID when it is imported, and the node accepts a link to any DocID.
 */
public final class DanglingLinks {
  private final Map<String, Target> related;
  private final FileSurvey.Result survey;

  /**
   * Prepares the check of a file.
   *
   * @param related the readable related collections, by the fields that store their DocIDs
   */
  public DanglingLinks(Map<String, Target> related, FileSurvey.Result survey) {
    this.related = related;
    this.survey = survey;
  }

  /** Checks each column with DocIDs, after the rows were stored, and describes its faults. */
  public List<String> find(RowSource source, StoredRows stored)
      throws IOException, InterruptedException {
    List<String> found = new ArrayList<>();
    for (Map.Entry<String, ColumnReader> column : survey.readers().entrySet()) {
      Target other = related.get(column.getValue().field().name());
      if (other != null) {
        try (var present = new DiskMap(1, survey.rows())) {
          stored.read(other.name(), document -> present.put(Digest.ofDocId(document.docId()), 1));
          find(source, column.getKey(), other, present).ifPresent(found::add);
        }
      }
    }
    return found;
  }

  private Optional<String> find(RowSource source, String column, Target other, DiskMap present)
      throws IOException, InterruptedException {
    var count = new AtomicLong();
    var first = new StringBuilder();
    source.read(row -> {
      String docId = RelationKeys.docIdIn(row.values().get(column));
      if (docId != null
          && present.get(Digest.ofDocId(docId))[0] == 0
          && count.getAndIncrement() == 0) {
        first.append(row.place());
      }
    });
    return count.get() == 0
        ? Optional.empty()
        : Optional.of(
            ("in the column %s, %s names no document of %s (rows: %s). An imported document"
                    + " can get another DocID, so name it by a @key, or use defradb client backup export")
                .formatted(column, first, other.name(), count));
  }
}
