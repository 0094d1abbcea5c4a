package io.defradb.db.local;

import java.util.function.Function;

/** The local records of one kind, with a table for each group, such as a peer. Immutable. */
public final class GroupedTable<G, K, V> {
  private final Function<G, byte[]> prefixes;
  private final Codec<K> keys;
  private final Codec<V> values;

  private GroupedTable(Function<G, byte[]> prefixes, Codec<K> keys, Codec<V> values) {
    this.prefixes = prefixes;
    this.keys = keys;
    this.values = values;
  }

  /** The bytes of one group must not begin with those of another group. */
  public static <G, K, V> GroupedTable<G, K, V> of(
      RecordKind kind, Codec<G> groups, Codec<K> keys, Codec<V> values) {
    byte[] prefix = kind.prefix();
    return new GroupedTable<>(group -> groups.encode(prefix, group), keys, values);
  }

  /** Returns the tables of a kind that ends with its collection, by the collection's short ID. */
  public static <K, V> GroupedTable<Integer, K, V> byCollection(
      RecordKind kind, Codec<K> keys, Codec<V> values) {
    return new GroupedTable<>(shortId -> kind.prefix(shortId, kind.letter()), keys, values);
  }

  /** Returns such tables for one letter of a kind that has several letters. */
  public static <K, V> GroupedTable<Integer, K, V> byCollection(
      RecordKind kind, char letter, Codec<K> keys, Codec<V> values) {
    byte[] own = kind.letter(letter);
    return new GroupedTable<>(shortId -> kind.prefix(shortId, own), keys, values);
  }

  public LocalTable<K, V> of(G group) {
    return new LocalTable<>(prefixes.apply(group), keys, key -> values);
  }
}
