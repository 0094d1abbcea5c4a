package io.defradb.cli.rows;

import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes the files of {@code COPY TO}, {@code mysql --batch} and similar programs by the way in
 * which they write null.
 */
final class DatabaseNulls {
  private static final Pattern ESCAPED_NULL = Pattern.compile("(?m)\t\\\\N(\t|$)|^\\\\N\t");
  private static final Pattern WORD_NULL = Pattern.compile("(?m)\tNULL(\t|$)|^NULL\t");
  private static final List<String> WORDS = List.of("\\N", "NULL");

  private DatabaseNulls() {}

  /** Returns whether cells have tabs between them, backslash sequences and no quotes. */
  static boolean hasEscapes(String sample, CsvOptions options) {
    return !options.isVerbatim()
        && Objects.requireNonNullElse(options.delimiter(), '\t') == '\t'
        && WORDS.containsAll(options.nulls())
        && (options.nulls().isEmpty()
            ? ESCAPED_NULL.matcher(sample).find()
            : options.nulls().contains("\\N")
                ? sample.contains("\t")
                : WORD_NULL.matcher(sample).find());
  }

  /** Returns the strings that mean null in a file with escapes. */
  static Set<String> withEscapes(CsvOptions options) {
    return options.nulls().isEmpty() ? Set.of("\\N") : options.nulls();
  }

  /** Returns the words for null that stand without quotes in a column of numbers or dates. */
  static Set<String> amongValues(CsvSample sample) {
    Map<Integer, Set<String>> words = new HashMap<>();
    Set<Integer> typed = new HashSet<>();
    Map<Integer, Integer> texts = new HashMap<>();
    for (CsvLine line : sample.rows()) {
      for (int i = 0; i < line.cells().size(); i++) {
        String cell = line.cells().get(i);
        if (WORDS.contains(cell) && !line.quoted().get(i)) {
          words.computeIfAbsent(i, column -> new HashSet<>()).add(cell);
        } else if (NumberText.isNumber(cell) || DateText.parse(cell) != null) {
          typed.add(i);
        } else if (!cell.isBlank()) {
          texts.merge(i, 1, Integer::sum);
        }
      }
    }
    return typed.stream()
        .filter(it -> texts.getOrDefault(it, 0) <= 1) // the header
        .flatMap(it -> words.getOrDefault(it, Set.of()).stream())
        .collect(Collectors.toSet());
  }
}
