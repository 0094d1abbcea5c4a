package io.defradb.replication.protocol.compact;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.SymbolWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the symbols that were sent in one direction of a stream, so that later packets name
 * them by number. Both ends have a table, and pass all packets through it in the same order. A full
 * table starts again empty. Not thread-safe.
 */
public final class SymbolTable {
  private static final int SYMBOLS_MAX = 256;

  private final List<Bytes> symbols = new ArrayList<>();
  private final Map<Bytes, Integer> numbers = new HashMap<>();

  /** Creates the table of a new stream. */
  public SymbolTable() {}

  void write(ByteSink out, List<Bytes> used) {
    out.varint(used.size());
    for (Bytes symbol : used) {
      Integer number = numbers.get(symbol);
      if (number == null) {
        out.varint(0).prefixed(symbol);
        add(symbol);
      } else {
        out.varint(number);
      }
    }
  }

  List<Bytes> read(ByteSource in) {
    List<Bytes> used = new ArrayList<>();
    for (int i = in.count(); i > 0; i--) {
      int number = in.small();
      if (number > symbols.size() || used.size() == SymbolWriter.SYMBOLS_MAX) {
        throw ByteSource.corrupt(null);
      }
      used.add(number == 0 ? add(in.prefixed()) : symbols.get(number - 1));
    }
    return used;
  }

  private Bytes add(Bytes symbol) {
    if (symbol.length() > SymbolWriter.SYMBOL_BYTES_MAX) {
      throw ByteSource.corrupt(null);
    }
    if (symbols.size() == SYMBOLS_MAX) {
      symbols.clear();
      numbers.clear();
    }
    symbols.add(symbol);
    numbers.put(symbol, symbols.size());
    return symbol;
  }
}
