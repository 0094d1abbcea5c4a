package io.defradb.lake;

import io.defradb.text.ControlCharacters;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The output formats in which the {@code lake} command prints SQL result rows: tab-separated text
 * or CSV.
 */
enum RowFormat {
  /** The format for people: one line for each row, without terminal control characters. */
  TEXT,
  /**
   * The format for programs: every character unchanged, quoted according to RFC 4180. A null has no
   * quotes.
   */
  CSV;

  /** Returns a row without its line end. */
  String line(List<@Nullable String> row) {
    return switch (this) {
      case TEXT -> row.stream().map(RowFormat::shown).collect(Collectors.joining("\t"));
      case CSV -> row.stream().map(RowFormat::quoted).collect(Collectors.joining(","));
    };
  }

  private static String shown(@Nullable String value) {
    return value == null ? "" : ControlCharacters.escape(value);
  }

  private static String quoted(@Nullable String value) {
    if (value == null) {
      return "";
    }
    boolean isPlain =
        !value.isEmpty() && value.chars().noneMatch(c -> c < ' ' || "\",".indexOf(c) >= 0);
    return isPlain ? value : '"' + value.replace("\"", "\"\"") + '"';
  }
}
