package io.defradb.db.log;

import io.defradb.multiformats.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link SymbolWriter} has written. Throws CORRUPT. Not thread-safe. */
public final class SymbolReader {
  private final List<Bytes> symbols;
  private final @Nullable String[] texts;

  public SymbolReader(List<Bytes> symbols) {
    this.symbols = symbols;
    this.texts = new String[symbols.size()];
  }

  public String text(ByteSource in) {
    int index = index(in);
    if (index < 0) {
      return in.text();
    }
    String text = texts[index];
    if (text == null) {
      text = symbols.get(index).toUtf8();
      texts[index] = text;
    }
    return text;
  }

  Bytes bytes(ByteSource in) {
    int index = index(in);
    return index < 0 ? in.prefixed() : symbols.get(index);
  }

  private int index(ByteSource in) {
    int number = in.small();
    if (number > symbols.size()) {
      throw ByteSource.corrupt(null);
    }
    return number - 1;
  }
}
