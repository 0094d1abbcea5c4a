package io.defradb.connect.iceberg.table;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps 128-bit digests of the DocIDs of files in memory, so that a commit need not read the files
 * to find the rows that it replaces. Files never change, so an entry stays valid. A full cache
 * admits nothing, because every commit scans all files and would evict each entry before its next
 * use. Not thread-safe.
 */
public final class KeyCache {
  private static final int ROW_BYTES = 2 * Long.BYTES;

  private final long bytesMax;
  private final Map<String, Map<String, long[]>> tables = new HashMap<>();
  private long bytes;

  public KeyCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long @Nullable [] get(String table, String location) {
    return tables.getOrDefault(table, Map.of()).get(location);
  }

  boolean hasRoomFor(long rows) {
    return rows < Integer.MAX_VALUE / 2 && bytes + rows * ROW_BYTES <= bytesMax;
  }

  /** Adds the digests of a file, which are two numbers per row. */
  void put(String table, String location, long[] digests) {
    tables.computeIfAbsent(table, name -> new HashMap<>()).put(location, digests);
    bytes += (long) digests.length * Long.BYTES;
  }

  /** Removes the entries of a table's files that are no longer in use. */
  void retain(String table, Predicate<String> isUsed) {
    Iterator<Map.Entry<String, long[]>> entries =
        tables.getOrDefault(table, Map.of()).entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<String, long[]> entry = entries.next();
      if (!isUsed.test(entry.getKey())) {
        bytes -= (long) entry.getValue().length * Long.BYTES;
        entries.remove();
      }
    }
  }
}
