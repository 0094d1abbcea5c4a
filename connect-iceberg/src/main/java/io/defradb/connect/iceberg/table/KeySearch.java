package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of some documents in the files of a table, including rows that are deleted. It
 * remembers its results, so that a commit that is planned again reads only new files.
 */
final class KeySearch {
  private final KeyCache cache;
  private final String table;
  private final MessageDigest sha256 = sha256();
  private final Set<String> docIds;
  private final Map<Digest, String> digests = new HashMap<>();
  private final Map<String, Map<Integer, String>> results = new HashMap<>();

  private record Digest(long high, long low) {}

  KeySearch(KeyCache cache, String table, Set<String> docIds) {
    this.cache = cache;
    this.table = table;
    this.docIds = docIds;
    docIds.forEach(docId -> digests.put(digest(docId), docId));
  }

  /** Returns the documents of a data file by their positions. */
  Map<Integer, String> in(ParquetFiles files, DataFile file) throws IOException {
    return find(file.location(), file.recordCount(), () -> files.column(file, Columns.DOC_ID));
  }

  /** Returns the documents that were erased. */
  Set<String> in(ParquetFiles files, Position.@Nullable Erased erased) throws IOException {
    return erased == null || erased.location().isEmpty()
        ? Set.of()
        : new HashSet<>(
            find(erased.location(), erased.count(), () -> files.docIds(erased.location()))
                .values());
  }

  /** Returns the documents of a list of deletes by their positions. */
  Map<Integer, String> in(ParquetFiles files, Position.Deleted list) throws IOException {
    return find(list.location(), list.count(), () -> files.docIds(list.location()));
  }

  /** Releases the cache's entries of files that a version no longer has. */
  void evictOthers(TableVersion version) throws IOException {
    Set<String> used = version.files().keySet();
    List<String> lists = version.position().files();
    cache.retain(table, location -> used.contains(location) || lists.contains(location));
  }

  private Map<Integer, String> find(
      String location, long rows, Supplier<CloseableIterable<String>> column) throws IOException {
    Map<Integer, String> found = docIds.isEmpty() ? Map.of() : results.get(location);
    if (found == null) {
      long[] cached = cache.get(table, location);
      found = cached == null ? read(location, rows, column) : match(cached);
      results.put(location, found);
    }
    return found;
  }

  private Map<Integer, String> match(long[] cached) {
    Map<Integer, String> found = new HashMap<>();
    for (int i = 0; i < cached.length; i += 2) {
      String docId = digests.get(new Digest(cached[i], cached[i + 1]));
      if (docId != null) {
        found.put(i / 2, docId);
      }
    }
    return found;
  }

  private Map<Integer, String> read(
      String location, long rows, Supplier<CloseableIterable<String>> column) throws IOException {
    Map<Integer, String> found = new HashMap<>();
    long[] admitted = cache.hasRoomFor(rows) ? new long[(int) rows * 2] : null;
    try (CloseableIterable<String> values = column.get()) {
      int position = 0;
      for (String docId : values) {
        if (docIds.contains(docId)) {
          found.put(position, docId);
        }
        if (admitted != null) {
          Digest digest = digest(docId);
          admitted[2 * position] = digest.high();
          admitted[2 * position + 1] = digest.low();
        }
        position++;
      }
    }
    if (admitted != null) {
      cache.put(table, location, admitted);
    }
    return found;
  }

  private Digest digest(String docId) {
    ByteBuffer hash = ByteBuffer.wrap(sha256.digest(docId.getBytes(StandardCharsets.UTF_8)));
    return new Digest(hash.getLong(), hash.getLong());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java platform has SHA-256", e);
    }
  }
}
