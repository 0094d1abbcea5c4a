package io.defradb.db.ingest;

import static io.defradb.db.ingest.SourceEntries.SEPARATOR;

import io.defradb.db.identity.Generations;
import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.db.identity.Referrers;
import io.defradb.db.ingest.SourceEntries.Entry;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Matches keys by value whose strings are numbers. A DocID is derived from the spelling with which
 * its document was created, so 7, 7.0 and 7.00 have three possible DocIDs. This class tries the
 * usual scales of each field, the scales that the collection's tables have declared, and the
 * spellings that it has recorded for the key. An instance serves one batch.
 */
final class NumericKeys {
  /** The greatest scale that is tried although no table or record has used it. */
  static final int SCALE_MAX = 20;

  private static final int SPELLINGS_MAX = 64;
  private static final Pattern DECIMAL =
      Pattern.compile("-?(0|[1-9][0-9]{0,999})(\\.[0-9]{1,1000})?");

  private final DocumentFinder finder;
  private final SourceEntries entries;
  private final SourceTables tables;
  private final Markers markers;
  private final Referrers referrers;

  /** The result of a search, with the spelling of the key that has led to it. */
  record Match(Map<String, Value> key, Found found) {}

  NumericKeys(
      DocumentFinder finder,
      SourceEntries entries,
      SourceTables tables,
      Markers markers,
      Referrers referrers) {
    this.finder = finder;
    this.entries = entries;
    this.tables = tables;
    this.markers = markers;
    this.referrers = referrers;
  }

  /** Returns an identifier that all spellings of a key share. */
  static String id(IngestCollection collection, Map<String, Value> key, Set<String> numbers) {
    Map<String, Integer> shortest = scales(key, numbers);
    shortest.replaceAll((field, scale) -> 0);
    return Generations.docId(collection.version(), spelled(key, shortest), 0).text();
  }

  /**
   * Finds the active document of a key. Without one, the key continues in the spelling of its
   * deleted, evicted or erased document, and a new key keeps its own spelling.
   *
   * @param numbers the fields that are compared by value
   */
  Match find(
      IngestCollection collection, Map<String, Value> key, Set<String> numbers, boolean isByIndex) {
    var own = new Match(key, finder.byKey(collection, key, isByIndex));
    if (own.found().live() != null || scales(key, numbers).isEmpty()) {
      return own;
    }
    Match used = wasUsed(collection, own.found()) ? own : null;
    for (Map<String, Value> spelling : otherSpellings(collection, key, numbers)) {
      var other = new Match(spelling, finder.byKey(collection, spelling, isByIndex));
      if (other.found().live() != null) {
        return other;
      }
      if (used == null && wasUsed(collection, other.found())) {
        used = other;
      }
    }
    return used == null ? own : used;
  }

  private boolean wasUsed(IngestCollection collection, Found free) {
    DocumentMarkers marks = markers.of(collection.version().collectionId(), free.docId());
    return free.generation() > 0 || marks.isErased() || marks.eviction() != null;
  }

  /** Records the spelling of a key for a new document, or for a relation to a missing document. */
  void recordSpelling(IngestCollection collection, Map<String, Value> key, Set<String> numbers) {
    Map<String, Integer> scales = scales(key, numbers);
    if (scales.isEmpty()) {
      return;
    }
    Entry entry = entry(collection, key, numbers);
    List<Map<String, Integer>> recorded = recorded(entry);
    if (recorded.contains(scales)) {
      return;
    }
    if (recorded.size() == SPELLINGS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a key is used with too many scales", "Max", SPELLINGS_MAX);
    }
    recorded.add(scales);
    entries.write(
        entry, recorded.stream().map(NumericKeys::text).collect(Collectors.joining(SEPARATOR)));
  }

  /** Moves the relations that have expected another spelling of its key to a new document. */
  void recordCreate(
      IngestCollection collection, Map<String, Value> key, Set<String> numbers, DocId created) {
    if (scales(key, key.keySet()).isEmpty()) {
      return;
    }
    List<DocId> expected =
        otherSpellings(collection, key, numbers).stream()
            .map(spelling -> Generations.docId(collection.version(), spelling, 0))
            .toList();
    if (!expected.isEmpty()) {
      referrers.move(collection.version(), expected, created);
    }
    Map<String, Integer> scales = scales(key, numbers);
    if (scales.size() == 1 && scales.values().iterator().next() <= SCALE_MAX) {
      entries.remove(entry(collection, key, numbers)); // Every search tries this spelling.
    } else {
      recordSpelling(collection, key, numbers);
    }
  }

  private Set<Map<String, Value>> otherSpellings(
      IngestCollection collection, Map<String, Value> key, Set<String> numbers) {
    List<Map<String, Integer>> candidates = recorded(entry(collection, key, numbers));
    Set<String> fields = scales(key, numbers).keySet();
    if (!fields.isEmpty()) {
      for (Map<String, Integer> declared : tables.keyScales(collection)) {
        Map<String, Integer> scales = new TreeMap<>();
        fields.forEach(field -> scales.put(field, declared.getOrDefault(field, 0)));
        candidates.add(scales);
      }
    }
    for (String field : fields) {
      for (int scale = 0; scale <= SCALE_MAX; scale++) {
        candidates.add(Map.of(field, scale));
      }
    }
    Set<Map<String, Value>> spellings = new LinkedHashSet<>();
    candidates.forEach(scales -> spellings.add(spelled(key, scales)));
    spellings.remove(key);
    return spellings;
  }

  /** Returns the key with other scales. A number keeps the digits that its value needs. */
  static Map<String, Value> spelled(Map<String, Value> key, Map<String, Integer> scales) {
    Map<String, Value> spelling = new LinkedHashMap<>(key);
    scales.forEach((field, scale) -> {
      BigDecimal number = number(key.get(field));
      if (number != null) {
        int needed = number.stripTrailingZeros().scale();
        spelling.put(
            field, new Value.Text(number.setScale(Math.max(scale, needed)).toPlainString()));
      }
    });
    return spelling;
  }

  /** Returns the scales of those fields whose values are strings with a number. */
  static Map<String, Integer> scales(Map<String, Value> key, Set<String> fields) {
    Map<String, Integer> scales = new TreeMap<>();
    for (String field : fields) {
      BigDecimal number = number(key.get(field));
      if (number != null) {
        scales.put(field, number.scale());
      }
    }
    return scales;
  }

  private static @Nullable BigDecimal number(@Nullable Value value) {
    return value instanceof Value.Text text
            && !text.value().isEmpty()
            && text.value().charAt(0) <= '9' // most texts need no matcher
            && DECIMAL.matcher(text.value()).matches()
        ? new BigDecimal(text.value())
        : null;
  }

  private Entry entry(IngestCollection collection, Map<String, Value> key, Set<String> numbers) {
    return entries.entry(collection, 'n', List.of(id(collection, key, numbers)));
  }

  /** Returns the recorded scales of a key, in a list that the caller may change. */
  private List<Map<String, Integer>> recorded(Entry entry) {
    List<Map<String, Integer>> recorded = new ArrayList<>();
    String text = entries.read(entry);
    for (String spelling : text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1)) {
      Map<String, Integer> scales = new TreeMap<>();
      String[] words = spelling.split(" ", -1);
      for (int i = 0; i < words.length; i += 2) {
        scales.put(words[i], Integer.valueOf(words[i + 1]));
      }
      recorded.add(scales);
    }
    return recorded;
  }

  private static String text(Map<String, Integer> scales) {
    return scales.entrySet().stream()
        .map(scale -> scale.getKey() + " " + scale.getValue())
        .collect(Collectors.joining(" "));
  }
}
