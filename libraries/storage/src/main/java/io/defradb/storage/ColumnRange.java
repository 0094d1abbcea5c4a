package io.defradb.storage;

import java.util.List;

/** A range of keys in a column family. */
public record ColumnRange(ColumnFamily column, KeyRange keys) {
  /** Returns the ranges of all keys of some column families. */
  public static List<ColumnRange> all(List<ColumnFamily> columns) {
    return columns.stream().map(column -> new ColumnRange(column, KeyRange.ALL)).toList();
  }
}
