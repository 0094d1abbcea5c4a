package io.defradb.db.overlay;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * A hash set of primitive longs that holds the hashes of the keys that transactions read or write,
 * for conflict detection. Not thread-safe.
 */
public final class LongSet {
  private long[] table = new long[32];
  private int size;
  private boolean hasZero;

  public void add(long number) {
    if (number == 0) {
      hasZero = true;
      return;
    }
    if (2 * (size + 1) > table.length) {
      grow();
    }
    int at = place(table, number);
    if (table[at] == 0) {
      table[at] = number;
      size++;
    }
  }

  public boolean isAny(LongPredicate test) {
    if (hasZero && test.test(0)) {
      return true;
    }
    for (long number : table) {
      if (number != 0 && test.test(number)) {
        return true;
      }
    }
    return false;
  }

  void forEach(LongConsumer action) {
    if (hasZero) {
      action.accept(0);
    }
    for (long number : table) {
      if (number != 0) {
        action.accept(number);
      }
    }
  }

  long[] toArray() {
    long[] numbers = new long[size()]; // a zero, if the set has one, is the last
    int count = 0;
    for (long number : table) {
      if (number != 0) {
        numbers[count++] = number;
      }
    }
    return numbers;
  }

  public boolean contains(long number) {
    return number == 0 ? hasZero : table[place(table, number)] == number;
  }

  public int size() {
    return size + (hasZero ? 1 : 0);
  }

  private void grow() {
    long[] larger = new long[table.length * 2];
    for (long number : table) {
      if (number != 0) {
        larger[place(larger, number)] = number;
      }
    }
    table = larger;
  }

  private static int place(long[] table, long number) {
    int mask = table.length - 1;
    int at = (int) (number ^ number >>> 32) & mask;
    while (table[at] != 0 && table[at] != number) {
      at = at + 1 & mask;
    }
    return at;
  }
}
