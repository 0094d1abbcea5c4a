package io.defradb.cli.load;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueNotation;
import io.defradb.file.DiskMap;
import io.defradb.text.NumberText;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the stored strings that a file has only in another notation, such as 1 for 001. Such
 * strings can be different codes, so they never count as equal.
 */
final class RewrittenCodes implements Closeable {
  private static final Pattern OBJECT_ID =
      Pattern.compile("^ObjectId\\(\"?(\\p{XDigit}{24})\"?\\)$");

  private final List<String> fields;

  /**
   * The decimal fields that identify rows. They match by value, although 1.1 and 1.10 can be two
   * sections.
   */
  private final List<String> decimals;

  /** Maps the plain form of each code in the file to a line that has it. */
  private final DiskMap lines;

  private final DiskMap written;
  private final Map<String, String> examples = new LinkedHashMap<>();
  private final Map<String, Long> counts = new HashMap<>();

  RewrittenCodes(FileSurvey.Result survey, List<String> match) throws IOException {
    this.decimals =
        match.stream()
            .filter(it -> Objects.requireNonNull(survey.target().field(it)).isDecimal())
            .toList();
    this.fields = Stream.concat(survey.codeFields().stream(), decimals.stream()).toList();
    this.lines = new DiskMap(1, fields.size() * survey.rows());
    this.written = new DiskMap(1, fields.size() * survey.rows());
  }

  /** Returns whether a program could have written this string in place of another. */
  static boolean isCode(String text) {
    return NumberText.isNumber(text) || OBJECT_ID.matcher(text).matches();
  }

  /** Adds a row. All rows come before the first document. */
  void addRow(Draft row, long line) throws IOException {
    for (String field : fields) {
      if (row.value(field) instanceof Value.Text text && isCode(text.value())) {
        lines.put(plain(field, text.value()), line);
        written.put(digest(field, text), 1);
      }
    }
  }

  void addDocument(Function<String, Value> stored) throws IOException {
    for (String field : fields) {
      if (stored.apply(field) instanceof Value.Text text
          && written.get(digest(field, text))[0] == 0) {
        long line = lines.get(plain(field, text.value()))[0];
        if (line > 0) {
          examples.putIfAbsent(
              field, "line " + line + " has the stored " + Notes.excerpt(text.value()));
          counts.merge(field, 1L, Long::sum);
        }
      }
    }
  }

  /** Throws if a row could double a document or overwrite its code, unless the file is verbatim. */
  void report(boolean isVerbatim, Notes notes) {
    examples.forEach((field, example) -> {
      String finding =
          "in the column %s, %s in another notation (documents: %s)"
              .formatted(field, example, counts.get(field));
      if (decimals.contains(field)) {
        notes.print(
            "Warning: "
                + finding
                + ". It counts as the same row; a String field keeps such codes apart.");
      } else if (!isVerbatim) {
        throw new CommandException(
            finding
                + ", so it can double a row or overwrite a code: restore the codes, or give --verbatim if they are other values");
      }
    });
  }

  private static Digest plain(String field, String code) {
    String text = OBJECT_ID.matcher(code).replaceFirst("$1");
    NumberText withPoint = NumberText.parse(text, '.');
    NumberText number = withPoint == null ? NumberText.parse(text, ',') : withPoint;
    return digest(
        field,
        number == null
            ? new Value.Text(text)
            : ValueNotation.normalize(FieldKind.DECIMAL, new Value.Text(number.digits())));
  }

  private static Digest digest(String field, Value value) {
    return Digest.of(List.of(field), name -> value);
  }

  @Override
  public void close() throws IOException {
    try (lines) {
      written.close();
    }
  }
}
