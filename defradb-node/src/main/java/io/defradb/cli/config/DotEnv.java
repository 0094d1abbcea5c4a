package io.defradb.cli.config;

import io.defradb.cli.command.CommandException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a {@code .env} file, which supplies secrets such as the keyring password as environment
 * variables. It accepts {@code KEY=value}, {@code export KEY=value} and {@code KEY: value}; {@code
 * #} begins a comment. A value is plain, up to the end of its line; in single quotes, which keep it
 * unchanged; or in double quotes, with {@code \n} and {@code \"}. Quoted values may span lines.
 * Except in single quotes, {@code $NAME} and {@code ${NAME}} are replaced by variables defined
 * above, or by nothing. A file therefore gives the same secrets as with the Go implementation of
 * DefraDB. The parser reports each value that these rules alter. Errors name the line, never its
 * text, which may be a secret.
 */
final class DotEnv {
  private static final String BLANKS = "\t\u000b\f\r \u0085\u00a0";
  private static final Pattern VARIABLE = Pattern.compile("(\\\\)?\\$(\\()?\\{?([A-Z0-9_]+)?}?");
  private static final Pattern SWALLOWED = Pattern.compile("\\r(export )?DEFRA_");

  private final String text;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final Set<String> mistakes = new LinkedHashSet<>();
  private final Set<String> contradicted = new TreeSet<>();
  private int at;

  /** The worst alteration of the value that is being read. */
  private @Nullable Alteration alteration;

  /** A way in which a value differs from its text, ordered by severity. */
  enum Alteration {
    BLANKS(false, "the blanks at its end are removed"),
    COMMENT(false, "the text from a # after a blank on is a comment"),
    ESCAPE(false, "a backslash in it is an escape"),
    BACKSLASH(true, "a backslash in it is removed"),
    RETURN(true, "the file's lines end with CR instead of LF, so it includes the next lines"),
    QUOTE(true, "it ends at a quote"),
    YAML(true, "YAML reads a part of it as syntax"),
    UNDEFINED(true, "a $ in it begins an undefined variable, which is replaced by nothing");

    /** Whether a part of the text is lost that cannot have been meant as syntax. */
    final boolean isLoss;

    final String reason;

    Alteration(boolean isLoss, String reason) {
      this.isLoss = isLoss;
      this.reason = reason;
    }
  }

  /**
   * One assignment.
   *
   * @param written the text of the value, without its enclosing quotes
   * @param alteration {@code null} = none, except for defined variables
   */
  record Entry(String value, String written, @Nullable Alteration alteration) {
    boolean isShortened() {
      return alteration != null && alteration.isLoss;
    }

    /** Does not show the value. */
    @Override
    public String toString() {
      return "Entry[alteration=" + alteration + "]";
    }
  }

  private DotEnv(String text) {
    this.text = text;
  }

  static Map<String, String> parse(String text) {
    Map<String, String> values = new LinkedHashMap<>();
    entries(text).forEach((name, entry) -> values.put(name, entry.value()));
    return values;
  }

  static Map<String, Entry> entries(String text) {
    return read(text).entries;
  }

  /**
   * Describes the lines that have no effect, although they look like settings of the node.
   *
   * @param important the variables that must have only one value
   */
  static List<String> mistakes(String text, Set<String> important) {
    DotEnv file = read(text);
    List<String> mistakes = new ArrayList<>(file.mistakes);
    file.contradicted.stream()
        .filter(important::contains)
        .forEach(
            name -> mistakes.add("has several values for " + name + ", and only the last counts"));
    return mistakes;
  }

  private static DotEnv read(String text) {
    var file = new DotEnv(text.replace("\r\n", "\n"));
    while (file.findAssignment()) {
      int start = file.at;
      file.add(file.name(), file.entry(), start);
    }
    file.entries.remove(""); // a line without a name has no effect
    return file;
  }

  private void add(String name, Entry entry, int start) {
    Entry former = entries.put(name, entry);
    if (former != null && !former.value().equals(entry.value())) {
      contradicted.add(name);
    }
    if (name.isEmpty() && entry.written().contains("DEFRA_")) {
      mistakes.add("lacks a = in line " + line(start));
    } else if (SWALLOWED.matcher(entry.written()).find()) {
      mistakes.add("has lines that end with CR instead of LF, which count as one line");
    }
  }

  /** Skips whitespace, empty lines and comments. */
  private boolean findAssignment() {
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '#') {
        at += text.substring(at, lineEnd()).split("\r", 2)[0].length();
      } else if (c == '\n' || isBlank(c)) {
        at++;
      } else {
        return true;
      }
    }
    return false;
  }

  private String name() {
    if (text.startsWith("export", at) && at + 6 < text.length() && isBlank(text.charAt(at + 6))) {
      at += 6;
      skipBlanks();
    }
    int start = at;
    for (int i = at; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '=' || c == ':') {
        at = i + 1;
        skipBlanks();
        return text.substring(start, i).strip();
      }
      if (!isBlank(c) && !Character.isLetterOrDigit(c) && c != '_' && c != '.') {
        String shown = c == '\n' ? "\\n" : String.valueOf(c);
        throw new CommandException(
            "unexpected character \""
                + shown
                + "\" in variable name near \"...\": KEY=value is expected in line "
                + line(start));
      }
    }
    return "";
  }

  private Entry entry() {
    alteration = null;
    char quote = at < text.length() ? text.charAt(at) : '\n';
    if (quote != '"' && quote != '\'') {
      String line = text.substring(at, lineEnd());
      at = lineEnd();
      String plain = withoutComment(line);
      if (!plain.equals(line)) {
        note(plain.equals(trimmed(line)) ? Alteration.BLANKS : Alteration.COMMENT);
      }
      if (plain.contains("\r")) {
        note(Alteration.RETURN);
      }
      String value = expanded(plain);
      return new Entry(value, line, alteration);
    }
    int end = at + 1;
    while (end < text.length() && (text.charAt(end) != quote || text.charAt(end - 1) == '\\')) {
      end++;
    }
    if (end == text.length()) {
      throw new CommandException("unterminated quoted value in line " + line(at));
    }
    String written = text.substring(at + 1, end);
    String quoted = text.substring(at, end).replaceAll("^" + quote + "+|" + quote + "+$", "");
    at = end + 1;
    String rest = text.substring(at, lineEnd());
    if (!quoted.equals(written)) {
      note(Alteration.QUOTE);
    }
    if (!trimmed(rest).isEmpty() && !(isBlank(rest.charAt(0)) && trimmed(rest).startsWith("#"))) {
      note(Alteration.QUOTE);
      written = quote + written + quote + rest;
    }
    String value = quote == '\'' ? quoted : expanded(unescaped(quoted));
    return new Entry(value, written, alteration);
  }

  private void note(@Nullable Alteration found) {
    if (found != null && (alteration == null || found.compareTo(alteration) > 0)) {
      alteration = found;
    }
  }

  private static String withoutComment(String line) {
    for (int i = line.length() - 1; i > 0; i--) {
      if (line.charAt(i) == '#' && isBlank(line.charAt(i - 1))) {
        return trimmed(line.substring(0, i));
      }
    }
    return trimmed(line);
  }

  private static String trimmed(String line) {
    int start = 0;
    int end = line.length();
    while (start < end && isBlank(line.charAt(start))) {
      start++;
    }
    while (end > start && isBlank(line.charAt(end - 1))) {
      end--;
    }
    return line.substring(start, end);
  }

  /** Replaces escapes, except a backslash before a dollar, which {@link #expanded} needs. */
  private String unescaped(String value) {
    var plain = new StringBuilder();
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      char next = i + 1 < value.length() ? value.charAt(i + 1) : '$';
      if (c != '\\' || next == '$') {
        plain.append(c);
      } else {
        note("nr\"\\".indexOf(next) < 0 ? Alteration.BACKSLASH : Alteration.ESCAPE);
        plain.append(next == 'n' ? '\n' : next == 'r' ? '\r' : next);
        i++;
      }
    }
    return plain.toString();
  }

  private String expanded(String value) {
    return VARIABLE
        .matcher(value)
        .replaceAll(found -> Matcher.quoteReplacement(replacement(found)));
  }

  private String replacement(MatchResult found) {
    if (found.group(1) != null) {
      note(Alteration.ESCAPE);
      return found.group().substring(1);
    }
    if (found.group(3) == null) {
      return found.group();
    }
    Entry defined = entries.get(found.group(3));
    note(defined == null ? Alteration.UNDEFINED : defined.alteration());
    return defined == null ? "" : defined.value();
  }

  private int lineEnd() {
    int end = text.indexOf('\n', at);
    return end < 0 ? text.length() : end;
  }

  private void skipBlanks() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isBlank(char c) {
    return BLANKS.indexOf(c) >= 0;
  }

  private long line(int place) {
    return 1 + text.substring(0, place).chars().filter(c -> c == '\n').count();
  }
}
