package io.defradb.db.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks that the local records of a database keep what their {@link RecordKind}s declare. */
public final class LocalRecordRules {
  private LocalRecordRules() {}

  public static void check(Database database) {
    assertThat(database.<Set<String>>read(LocalRecordRules::faults)).as("local records").isEmpty();
  }

  private static Set<String> faults(Transaction transaction) {
    LocalState local = transaction.local();
    List<String> erased = erasedDocuments(local);
    Set<String> faults = new TreeSet<>();
    Map<RecordKind, Integer> counts = new EnumMap<>(RecordKind.class);
    try (Cursor records = local.cursor(KeyRange.ALL)) {
      while (records.next()) {
        byte[] key = records.key();
        RecordKind kind =
            Stream.of(RecordKind.values()).filter(it -> it.has(key)).findAny().orElse(null);
        if (kind == null) {
          faults.add("no kind has the key " + Bytes.wrap(key).toHex());
          continue;
        }
        String content = latin1(key) + latin1(records.value());
        if (!kind.is(Lifetime.KEEPS_DOC_ID) && erased.stream().anyMatch(content::contains)) {
          faults.add(kind + " names an erased document");
        }
        int max = kind.max() * Math.max(1, kind.letters().length());
        if (counts.merge(kind, 1, Integer::sum) > max && kind.bound().unit().isEmpty()) {
          faults.add(kind + " exceeds its bound");
        }
      }
    }
    return faults;
  }

  /** Returns the texts and UUIDs of the erased documents, unless an erasure is still running. */
  private static List<String> erasedDocuments(LocalState local) {
    return RecordKind.SWEPT_DOCUMENT.exists(local)
        ? List.of()
        : Markers.ERASED.keys(local).stream()
            .map(key -> new DocId(key.substring(key.indexOf("-") - "bae".length())))
            .flatMap(docId -> Stream.of(docId.text(), latin1(DocumentKey.uuid(docId))))
            .toList();
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
