package io.defradb.cli.client;

import io.defradb.cli.cell.Field;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.load.ColumnChoices;
import io.defradb.cli.load.RepeatChoices;
import io.defradb.cli.load.Spelling;
import io.defradb.cli.rows.CsvOptions;
import io.defradb.text.DateStyle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates and reads the flags of {@code defradb client import} and {@code export}. */
record FileFlags(Call call) {
  static final Flag COLLECTION =
      Flag.text("collection", "Name of the collection").withShorthand('c');

  private static final int SKIP_LAST_MAX = 1_000;

  String collection() {
    return call.text("collection").orElseThrow();
  }

  /** Returns the name of the file; {@code -} stands for a standard stream. */
  String file() {
    return call.arguments().isEmpty() ? "-" : call.arguments().getFirst();
  }

  /** Returns the name that keeps appended files with equal content apart; empty = none. */
  String appendedName() {
    return call.isOn("append") && !file().equals("-")
        ? String.valueOf(Path.of(file()).getFileName())
        : "";
  }

  /** Returns a text that differs for the flags that give the rows of CSV other positions. */
  String rowNumbering() {
    CsvOptions csv = csv();
    return "/%s/%s/%s".formatted(csv.skip(), csv.columns().isEmpty(), csv.quote());
  }

  /** Returns the extension of the file before {@code .gz}, in lower case. */
  String extension() {
    String name = file().toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
    return name.substring(name.lastIndexOf('.') + 1);
  }

  Optional<String> format() {
    return choice("format", List.of("csv", "ndjson", "mongo"));
  }

  Optional<String> relations() {
    return choice("relations", List.of("docid", "key"));
  }

  @Nullable Character delimiter() {
    String text = call.text("delimiter").orElse(null);
    if (text == null) {
      return null;
    }
    if (text.equals("tab") || text.equals("\\t")) {
      return '\t';
    }
    if (text.length() != 1 || "\"\r\n".contains(text)) {
      throw invalid("delimiter", "one character, or tab");
    }
    return text.charAt(0);
  }

  @Nullable Character decimalMark() {
    return choice("decimal", List.of(".", ",")).map(mark -> mark.charAt(0)).orElse(null);
  }

  @Nullable Charset encoding() {
    try {
      return call.text("encoding").map(Charset::forName).orElse(null);
    } catch (IllegalArgumentException unknown) {
      throw invalid("encoding", "a known encoding, such as windows-1252");
    }
  }

  CsvOptions csv() {
    String quote = choice("quote", List.of("\"", "'", "none")).orElse("\"");
    return new CsvOptions(
        delimiter(),
        quote.equals("none") ? CsvOptions.NO_QUOTE : quote.charAt(0),
        number("skip", 1_000),
        number("skip-last", SKIP_LAST_MAX),
        call.list("columns"),
        Set.copyOf(call.list("null")),
        call.isOn("verbatim"),
        call.isOn("trim"),
        call.isOn("unescape-formulas"));
  }

  Spelling spelling() {
    List<String> words = Stream.of(DateStyle.values()).map(DateStyle::word).toList();
    DateStyle dates =
        choice("dates", words).map(it -> DateStyle.values()[words.indexOf(it)]).orElse(null);
    try {
      ZoneId zone = call.text("time-zone").map(ZoneId::of).orElse(null);
      return new Spelling(
          decimalMark(), dates, number("first-year", 9_900), zone, call.isOn("codes-as-numbers"));
    } catch (DateTimeException unknown) {
      throw invalid("time-zone", "a zone such as Europe/Berlin, or an offset such as +01:00");
    }
  }

  ColumnChoices columns() {
    Map<String, String> types = pairs("types", ':', "FIELD:TYPE");
    if (types.values().stream().anyMatch(type -> Field.of("field", type) == null)) {
      throw invalid("types", "FIELD:TYPE, with a type such as String, Int, Decimal or [Int!]");
    }
    if (!call.isOn("create") && (call.isGiven("types") || call.isGiven("key"))) {
      throw new CommandException("--types and --key describe a new collection: add --create");
    }
    return new ColumnChoices(
        Set.copyOf(call.list("ignore")),
        pairs("rename", '=', "COLUMN=FIELD"),
        types,
        call.list("key"));
  }

  RepeatChoices repeats() {
    var choices =
        new RepeatChoices(
            call.list("match"),
            call.isOn("upsert") || call.isOn("fill"),
            call.isOn("skip-existing"),
            call.isOn("dry-run"),
            Stream.of("columns", "quote", "skip", "skip-last").anyMatch(call::isGiven),
            call.isOn("clear-protected"),
            call.isOn("verbatim"));
    if (call.isOn("append")
        && (choices.isUpsert() || choices.isSkipping() || !choices.match().isEmpty())) {
      throw new CommandException("--append excludes --match, --skip-existing and --upsert");
    }
    return choices;
  }

  /** Returns the given flags that decide which values the rows of a file get. */
  List<String> givenForValues() {
    return Stream.of(
            "clear-protected",
            "codes-as-numbers",
            "dates",
            "decimal",
            "fill",
            "first-year",
            "format",
            "ignore",
            "match",
            "null",
            "rename",
            "time-zone",
            "upsert",
            "verbatim")
        .filter(call::isGiven)
        .map(flag -> "--" + flag)
        .toList();
  }

  /** Throws if one of the flags is given, because the file's format has no use for it. */
  void requireAbsent(String format, String... flags) {
    call.requireAbsent("the format " + format, flags);
  }

  private Map<String, String> pairs(String flag, char separator, String form) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : call.list(flag)) {
      int at = pair.lastIndexOf(separator);
      if (at < 1 || at == pair.length() - 1) {
        throw invalid(flag, form);
      }
      if (pairs.put(pair.substring(0, at), pair.substring(at + 1)) != null) {
        throw new CommandException("--" + flag + " names " + pair.substring(0, at) + " twice");
      }
    }
    return pairs;
  }

  private Optional<String> choice(String flag, List<String> allowed) {
    Optional<String> value = call.text(flag).map(it -> it.toLowerCase(Locale.ROOT));
    if (value.isPresent() && !allowed.contains(value.get())) {
      throw invalid(flag, "one of: " + String.join(" ", allowed));
    }
    return value;
  }

  private @Nullable Integer number(String flag, int max) {
    Optional<Long> value = call.text(flag).map(Long::valueOf);
    if (value.isPresent() && (value.get() < 0 || value.get() > max)) {
      throw invalid(flag, "from 0 to " + max);
    }
    return value.map(Long::intValue).orElse(null);
  }

  private static CommandException invalid(String flag, String expected) {
    return new CommandException("--" + flag + " must be " + expected);
  }
}
