package io.defradb.db.ingest;

import static io.defradb.db.ingest.SourceEntries.SEPARATOR;

import io.defradb.db.ingest.SourceEntries.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds a decimal key whose scale has shrunk between the records of different partitions, which
 * only their times order. It compares texts that state scales, such as the format of a key. An
 * instance serves one batch.
 */
record ScaleHistory(SourceEntries entries, SourcePartition partition) {
  private static final int ENTRIES_MAX = 10_000;
  private static final int TEXTS_MAX = 100;

  /**
   * Returns the text of a record that contradicts the given one, or records the given one and
   * returns {@code null}.
   *
   * @param subject the topic, and the field if the text concerns only one
   * @param time when the record was produced, in epoch milliseconds
   * @param isWider tests whether its first text has only greater scales than its second
   */
  @Nullable String add(
      IngestCollection collection,
      List<String> subject,
      String given,
      long time,
      BiPredicate<String, String> isWider) {
    Entry firstTimes = entries.entry(collection, 'y', names(subject));
    Map<String, Long> first = read(firstTimes);
    for (Map.Entry<String, Long> other : first.entrySet()) {
      if (other.getValue() < time && isWider.test(other.getKey(), given)) {
        return other.getKey();
      }
    }
    if (time < first.getOrDefault(given, Long.MAX_VALUE) && first.size() < TEXTS_MAX) {
      for (Entry latest : latestOfAll(collection, subject)) {
        for (Map.Entry<String, Long> other : read(latest).entrySet()) {
          if (other.getValue() > time && isWider.test(given, other.getKey())) {
            return other.getKey();
          }
        }
      }
      first.put(given, time);
      write(firstTimes, first);
    }
    // Each partition has its own entry, so that concurrent batches do not conflict.
    List<String> own = names(subject);
    own.addFirst(Integer.toString(partition.partition()));
    write(entries.entry(collection, 'z', own), Map.of(given, time));
    return null;
  }

  /** Forgets the scales of all partitions. */
  void clear(IngestCollection collection, List<String> subject) {
    entries.remove(entries.entry(collection, 'y', names(subject)));
    latestOfAll(collection, subject).forEach(entries::remove);
  }

  private List<Entry> latestOfAll(IngestCollection collection, List<String> subject) {
    return entries.names(collection, 'z', ENTRIES_MAX).stream()
        .filter(names -> names.subList(1, names.size()).equals(names(subject)))
        .map(names -> entries.entry(collection, 'z', names))
        .toList();
  }

  private List<String> names(List<String> subject) {
    List<String> names = new ArrayList<>(List.of(partition.sink()));
    names.addAll(subject);
    return names;
  }

  private Map<String, Long> read(Entry entry) {
    String[] parts = entries.read(entry).split(SEPARATOR, -1);
    Map<String, Long> times = new TreeMap<>();
    for (int i = 0; i + 1 < parts.length; i += 2) {
      times.put(parts[i + 1], Long.valueOf(parts[i]));
    }
    return times;
  }

  private void write(Entry entry, Map<String, Long> times) {
    entries.write(
        entry,
        times.entrySet().stream()
            .map(it -> it.getValue() + SEPARATOR + it.getKey())
            .collect(Collectors.joining(SEPARATOR)));
  }
}
