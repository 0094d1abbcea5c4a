package io.defradb.fleet.description;

import com.fasterxml.jackson.databind.node.TextNode;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.Quotation;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A value in a filter. It becomes exactly one JSON value, whatever a member's labels contain.
 *
 * @param text may contain placeholders; two dollar signs before a brace are one literal sign
 * @param kind the kind of the field that the value is compared with
 * @param isPattern whether a percent sign is a wildcard
 */
public record Operand(String text, FieldKind kind, boolean isPattern) {
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\$\\{|\\$\\{(?:(name)}|label\\.([^\\s{}]+)})?");
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
  private static final int NUMBER_CHARS_MAX = 64;

  /** Returns whether the value depends on the member. */
  public boolean isVariable() {
    return PLACEHOLDER
        .matcher(text)
        .results()
        .anyMatch(it -> it.group(1) != null || it.group(2) != null);
  }

  /** Returns JSON of the right kind, for validation. Throws if no member can have a value. */
  public String sample() {
    if (!isVariable()) {
      return json("", Map.of());
    }
    if (PLACEHOLDER.matcher(text).results().anyMatch(it -> it.group().equals("${"))) {
      throw unknownPlaceholder();
    }
    if (text.contains("${name}") && kind != FieldKind.STRING && kind != FieldKind.JSON) {
      throw invalid("${name} is a string, but the field has the type " + kind.sdl());
    }
    return convert(
        switch (kind) {
          case BOOLEAN -> "true";
          case DATE_TIME -> "2000-01-01T00:00:00Z";
          default -> "10";
        });
  }

  /** Returns the value as JSON. Throws if a label is missing or does not fit the field. */
  String json(String memberName, Map<String, String> labels) {
    return convert(fill(memberName, labels));
  }

  /** Returns the text with the values of its placeholders. Throws if a label is missing. */
  String fill(String memberName, Map<String, String> labels) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(it -> {
          if (it.group().equals("$${")) {
            return "\\${";
          }
          if (it.group().equals("${")) {
            throw unknownPlaceholder();
          }
          String label = it.group(2);
          String value = label == null ? memberName : labels.getOrDefault(label, "");
          String source = label == null ? "the name" : "the label " + label;
          if (value.isEmpty()) {
            throw invalid(source + " is missing");
          }
          if (isPattern && value.contains("%")) {
            throw invalid(source + " contains %, which would be a wildcard");
          }
          return Matcher.quoteReplacement(value);
        });
  }

  private String convert(String value) {
    String json =
        switch (kind) {
          case INT -> integer(value);
          case FLOAT32, FLOAT64 -> decimal(value);
          case DECIMAL -> exactDecimal(value);
          case BOOLEAN -> value.matches("(?i)true|false") ? value.toLowerCase(Locale.ROOT) : null;
          case DATE_TIME -> time(value);
          case BLOB -> isPattern || value.matches("[0-9a-fA-F]+") ? quoted(value) : null;
          default -> quoted(value);
        };
    if (json == null) {
      throw invalid(
          Quotation.of(value)
              + (isVariable() ? ", the value of " + text + "," : "")
              + " is not a valid "
              + kind.sdl());
    }
    return json;
  }

  private static @Nullable String integer(String value) {
    try {
      return Long.toString(Long.parseLong(value));
    } catch (NumberFormatException notInteger) {
      return null;
    }
  }

  private @Nullable String decimal(String value) {
    if (value.length() > NUMBER_CHARS_MAX || !DECIMAL.matcher(value).matches()) {
      return null;
    }
    double number = Double.parseDouble(value);
    double max = kind == FieldKind.FLOAT32 ? Float.MAX_VALUE : Double.MAX_VALUE;
    return Math.abs(number) <= max ? Double.toString(number) : null;
  }

  private static @Nullable String exactDecimal(String value) {
    try {
      ValueConverter.EXACT.value(FieldKind.DECIMAL, value);
      return quoted(value);
    } catch (DefraException notDecimal) {
      return null;
    }
  }

  private static @Nullable String time(String value) {
    try {
      return quoted(DateTimes.canonical(value));
    } catch (DefraException notTime) {
      return null;
    }
  }

  private static String quoted(String value) {
    return TextNode.valueOf(value).toString();
  }

  private DefraException unknownPlaceholder() {
    return invalid(
        Quotation.of(text) + " has an unknown placeholder: use ${label.NAME} or ${name}");
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
