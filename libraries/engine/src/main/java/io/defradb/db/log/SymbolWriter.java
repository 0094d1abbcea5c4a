package io.defradb.db.log;

import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces strings that probably repeat, such as field names and version IDs, by their numbers in a
 * table. Not thread-safe.
 */
public final class SymbolWriter {
  /** The greatest size of a table. Further strings are written in place. */
  public static final int SYMBOLS_MAX = 1024;

  /** Longer strings are written in place. */
  public static final int SYMBOL_BYTES_MAX = 255;

  private static final int RECENT = 32;

  private final List<Bytes> symbols = new ArrayList<>();
  private final Map<Bytes, Integer> numbers = new HashMap<>();
  private final Map<String, Integer> numbersOfTexts = new HashMap<>();

  /** The texts that were last written, by their hash. They are found without a comparison. */
  private final @Nullable String[] recent = new String[RECENT];

  private final int[] recentNumbers = new int[RECENT];

  /** Creates an empty table. */
  public SymbolWriter() {}

  /** Returns the table. The first symbol has the number 1. */
  public List<Bytes> symbols() {
    return List.copyOf(symbols);
  }

  public void write(ByteSink out, String text) {
    int known = number(text);
    if (known != 0) {
      out.varint(known);
      return;
    }
    Bytes encoded = Bytes.utf8(text);
    int number = write(out, encoded);
    if (number != 0 && encoded.toUtf8().equals(text)) {
      numbersOfTexts.put(text, number);
    }
  }

  /** Writes a symbol, and returns its number; 0 = it was written in place. */
  int write(ByteSink out, Bytes symbol) {
    int number = numbers.getOrDefault(symbol, 0);
    if (number == 0 && symbols.size() < SYMBOLS_MAX && symbol.length() <= SYMBOL_BYTES_MAX) {
      symbols.add(symbol);
      number = symbols.size();
      numbers.put(symbol, number);
    }
    out.varint(number);
    if (number == 0) {
      out.prefixed(symbol);
    }
    return number;
  }

  /** Returns false for a text that UTF-8 changes. */
  boolean isExact(String text) {
    return number(text) != 0 || Bytes.utf8(text).toUtf8().equals(text);
  }

  /** Returns 0 for a text that is not in the table. */
  @SuppressWarnings("ReferenceEquality")
  private int number(String text) {
    int slot = text.hashCode() & RECENT - 1;
    if (recent[slot] != text) {
      Integer number = numbersOfTexts.get(text);
      if (number == null) {
        return 0;
      }
      recent[slot] = text;
      recentNumbers[slot] = number;
    }
    return recentNumbers[slot];
  }
}
