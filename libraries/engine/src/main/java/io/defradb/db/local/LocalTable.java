package io.defradb.db.local;

import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The local records of one kind, with typed keys and values. They are in the order of their stored
 * keys. A table holds no data: each method takes the state of a transaction. Immutable.
 */
public final class LocalTable<K, V> {
  private final byte[] prefix;
  private final KeyRange range;
  private final Codec<K> keys;
  private final Function<K, Codec<V>> values;

  private LocalTable(byte[] prefix, KeyRange range, Codec<K> keys, Function<K, Codec<V>> values) {
    this.prefix = prefix;
    this.range = range;
    this.keys = keys;
    this.values = values;
  }

  LocalTable(byte[] prefix, Codec<K> keys, Function<K, Codec<V>> values) {
    this(prefix, KeyRange.prefix(prefix), keys, values);
  }

  public static <K, V> LocalTable<K, V> of(RecordKind kind, Codec<K> keys, Codec<V> values) {
    return keyed(kind, keys, key -> values);
  }

  /** Returns the table of one letter of a kind that has several letters. */
  public static <K, V> LocalTable<K, V> of(
      RecordKind kind, char letter, Codec<K> keys, Codec<V> values) {
    return new LocalTable<>(kind.prefix(letter), keys, key -> values);
  }

  /** Returns a table whose values take a part of their content from the key. */
  public static <K, V> LocalTable<K, V> keyed(
      RecordKind kind, Codec<K> keys, Function<K, Codec<V>> values) {
    return new LocalTable<>(kind.prefix(), keys, values);
  }

  /** Returns the records whose keys begin with a part. */
  public <P> LocalTable<K, V> startingWith(Codec<P> codec, P part) {
    return new LocalTable<>(prefix, KeyRange.prefix(codec.encode(prefix, part)), keys, values);
  }

  public Optional<V> get(LocalState local, K key) {
    return Optional.ofNullable(local.get(storedKey(key))).map(it -> values.apply(key).decode(it));
  }

  public boolean contains(LocalState local, K key) {
    return local.get(storedKey(key)) != null;
  }

  public void put(LocalState local, K key, V value) {
    local.put(storedKey(key), values.apply(key).encode(value));
  }

  /** Stores a value unless the table has it already. */
  public void putIfChanged(LocalState local, K key, V value) {
    byte[] stored = storedKey(key);
    byte[] next = values.apply(key).encode(value);
    if (!Arrays.equals(local.get(stored), next)) {
      local.put(stored, next);
    }
  }

  /** Stores the same value for several keys. */
  public void putAll(LocalState local, Collection<K> keys, V value) {
    keys.forEach(key -> put(local, key, value));
  }

  public void deleteAll(LocalState local, Collection<K> keys) {
    keys.forEach(key -> delete(local, key));
  }

  /** Deletes a record without reading it. */
  public void delete(LocalState local, K key) {
    local.delete(storedKey(key));
  }

  /** Deletes a record, and returns whether it has existed. Otherwise it writes nothing. */
  public boolean remove(LocalState local, K key) {
    boolean exists = contains(local, key);
    if (exists) {
      delete(local, key);
    }
    return exists;
  }

  public Map<K, V> all(LocalState local) {
    return page(local, null, Integer.MAX_VALUE);
  }

  public List<V> values(LocalState local) {
    return List.copyOf(all(local).values());
  }

  /** Returns at most {@code max} records after a key; {@code null} = from the first record. */
  public Map<K, V> page(LocalState local, @Nullable K last, int max) {
    Map<K, V> page = new LinkedHashMap<>();
    try (Cursor records = cursor(local, last)) {
      while (page.size() < max && records.next()) {
        K key = key(records.key());
        page.put(key, values.apply(key).decode(records.value()));
      }
    }
    return page;
  }

  /** Passes all records to a visitor in pages, between which no cursor is open. */
  public void forEachPage(LocalState local, int size, Consumer<Map<K, V>> visitor) {
    K last = null;
    for (Map<K, V> page = page(local, null, size); !page.isEmpty(); ) {
      visitor.accept(page);
      for (K key : page.keySet()) {
        last = key;
      }
      page = page.size() < size ? Map.of() : page(local, last, size);
    }
  }

  public List<K> keys(LocalState local) {
    return keys(local, null, Integer.MAX_VALUE);
  }

  /** Returns the keys of a {@link #page}, without reading its values. */
  public List<K> keys(LocalState local, @Nullable K last, int max) {
    return storedKeys(local, last, max).stream().map(this::key).toList();
  }

  public boolean isEmpty(LocalState local) {
    return storedKeys(local, null, 1).isEmpty();
  }

  public int count(LocalState local) {
    int count = 0;
    try (Cursor records = local.cursor(range)) {
      while (records.next()) {
        count++;
      }
    }
    return count;
  }

  /** Deletes the record with the lowest rank, if the table has {@code max} records. */
  public void makeRoom(LocalState local, int max, ToLongFunction<V> rank) {
    if (count(local) >= max) {
      all(local).entrySet().stream()
          .min(Comparator.comparingLong(it -> rank.applyAsLong(it.getValue())))
          .ifPresent(lowest -> delete(local, lowest.getKey()));
    }
  }

  public void clear(LocalState local) {
    deleteFirst(local, Integer.MAX_VALUE);
  }

  /** Deletes at most {@code max} records, and returns their number. */
  public int deleteFirst(LocalState local, int max) {
    List<byte[]> first = storedKeys(local, null, max);
    first.forEach(local::delete);
    return first.size();
  }

  /** Returns a key as it is in the store, for code that works below transactions. */
  public byte[] storedKey(K key) {
    return keys.encode(prefix, key);
  }

  /** Reverses {@link #storedKey}. */
  public K key(byte[] stored) {
    return keys.decode(Arrays.copyOfRange(stored, prefix.length, stored.length));
  }

  /** Decodes the value of a record as it is in the store. */
  public V value(byte[] storedKey, byte[] stored) {
    return values.apply(key(storedKey)).decode(stored);
  }

  /** Returns the stored keys of all records. */
  public KeyRange range() {
    return range;
  }

  private List<byte[]> storedKeys(LocalState local, @Nullable K last, int max) {
    List<byte[]> found = new ArrayList<>();
    try (Cursor records = cursor(local, last)) {
      while (found.size() < max && records.next()) {
        found.add(records.key());
      }
    }
    return found;
  }

  private Cursor cursor(LocalState local, @Nullable K last) {
    if (last == null) {
      return local.cursor(range);
    }
    byte[] key = storedKey(last);
    return local.cursor(new KeyRange(Arrays.copyOf(key, key.length + 1), range.to()));
  }
}
