package io.defradb.query.plan;

import io.defradb.db.ValueRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ranges of indexes that together contain all documents of a filter, with the choices among them.
 */
public sealed interface Ranges {
  /** Returns every range that may be read. */
  Stream<ValueRange> all();

  /** A single range. */
  record One(ValueRange range) implements Ranges {
    @Override
    public Stream<ValueRange> all() {
      return Stream.of(range);
    }
  }

  /** All parts must be read, as for {@code _in} and {@code _or}. */
  record Union(List<Ranges> parts) implements Ranges {
    @Override
    public Stream<ValueRange> all() {
      return parts.stream().flatMap(Ranges::all);
    }
  }

  /** Each option is sufficient. Options that need no order come first. */
  record Choice(List<Ranges> options) implements Ranges {
    @Override
    public Stream<ValueRange> all() {
      return options.stream().flatMap(Ranges::all);
    }
  }
}
