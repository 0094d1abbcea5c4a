package io.defradb.cli.config;

import io.defradb.cli.command.CommandException;
import io.defradb.error.FileReason;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads and writes the node's YAML configuration file, {@code config.yaml}. The file is read into
 * lower-case keys with dots, and written nested. Error messages that name Go packages are the Go
 * node's, because its clients compare them.
 */
final class ConfigFile {
  /** Matches texts that YAML 1.1 reads as a boolean, null, number, time or date. */
  private static final Pattern OTHER_THAN_TEXT =
      Pattern.compile(
          "(?i)true|false|yes|no|on|off|y|n|null|0[xob].*|\\d{4}-\\d\\d?-.*"
              + "|[-+.]?\\d[\\d_]*(\\.[\\d_]*)?(e[-+]?\\d+)?|[-+]?\\d[\\d_]*(:[0-5]?\\d)+(\\.[\\d_]*)?");

  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./][A-Za-z0-9_./:@+-]*");

  private static final Set<String> TRUE = Set.of("true", "yes", "on");

  /** Matches the secret unless it is in single quotes, a block or an alias. */
  private static final Pattern SECRET_LINE =
      Pattern.compile("(?im)^[ \\t]*(?:keyring\\.)?secret:[ \\t]+([^'|>*\\s].*?)\\s*$");

  private ConfigFile() {}

  /**
   * The content of a file.
   *
   * @param contradictedKeys keys with several different values, except by merging a mapping
   * @param emptyKeys keys that the file names without giving them a value
   */
  record Content(Map<String, Object> values, Set<String> contradictedKeys, Set<String> emptyKeys) {}

  /** Reads the values of the file; empty if it does not exist. */
  static Map<String, Object> read(Path file) {
    return readContent(file).values();
  }

  /** Reads the file; empty if it does not exist. */
  static Content readContent(Path file) {
    return contentOf(content(file));
  }

  private static String content(Path file) {
    try {
      return TextEncoding.read(file);
    } catch (NoSuchFileException e) {
      return "";
    } catch (IOException e) {
      throw new CommandException("open " + file + ": " + FileReason.of(e), e);
    }
  }

  /** Compares the keyring's secret with its text in a file. */
  static DotEnv.Entry secret(Path file, String value) {
    Matcher line = SECRET_LINE.matcher(content(file));
    String written = line.find() ? line.group(1) : value;
    if (written.equals(value) || written.startsWith('"' + value + '"')) {
      return new DotEnv.Entry(value, value, null);
    }
    boolean hasComment =
        written.startsWith(value) && written.substring(value.length()).strip().startsWith("#");
    return new DotEnv.Entry(
        value,
        written,
        hasComment
            ? DotEnv.Alteration.COMMENT
            : written.startsWith("\"") ? DotEnv.Alteration.ESCAPE : DotEnv.Alteration.YAML);
  }

  /** Reads the values in the text of a file. */
  static Map<String, Object> readText(String text) {
    return contentOf(text).values();
  }

  private static Content contentOf(String text) {
    Map<String, Object> values = new TreeMap<>();
    Set<String> contradicted = new HashSet<>();
    Set<String> empty = new HashSet<>();
    try {
      Node root = parse(text);
      if (root instanceof MappingNode map) {
        flatten(
            "",
            map,
            (key, value) -> {
              Object former = value == null ? null : values.put(key, value);
              if (former != null && !former.equals(value) && !text.contains("<<")) {
                contradicted.add(key);
              }
              empty.add(key);
            });
      } else if (root != null && !root.getTag().equals(Tag.NULL)) {
        throw new CommandException("While parsing config: yaml: the file holds no settings");
      }
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine() + 1;
      throw new CommandException(
          "While parsing config: yaml: line " + line + ": " + e.getProblem(), e);
    } catch (YAMLException e) {
      throw new CommandException("While parsing config: yaml: " + e.getMessage(), e);
    }
    empty.removeIf(key -> !values.getOrDefault(key, "").equals(""));
    return new Content(values, contradicted, empty);
  }

  /**
   * Parses YAML without {@link org.yaml.snakeyaml.Yaml}, whose classes for objects and for writing
   * would take longer to load at each start than the file.
   */
  private static @Nullable Node parse(String text) {
    var options = new LoaderOptions();
    var parser = new ParserImpl(new StreamReader(text), options);
    return new Composer(parser, new Resolver(), options).getSingleNode();
  }

  /**
   * Formats the settings as YAML.
   *
   * @param values a string, a {@code Boolean}, a {@code Long} or a list of strings by key
   */
  static String write(String rootFlag, Map<String, Object> values) {
    var text = new StringBuilder("\"\": ").append(scalar(rootFlag, true)).append('\n');
    String[] open = {};
    for (Map.Entry<String, Object> entry : new TreeMap<>(values).entrySet()) {
      String[] names = entry.getKey().split("\\.");
      int shared = 0;
      while (shared < Math.min(open.length, names.length - 1)
          && open[shared].equals(names[shared])) {
        shared++;
      }
      for (int depth = shared; depth < names.length - 1; depth++) {
        text.append("    ".repeat(depth)).append(names[depth]).append(":\n");
      }
      text.append("    ".repeat(names.length - 1)).append(names[names.length - 1]).append(':');
      value(text, names.length, entry.getValue());
      open = Arrays.copyOf(names, names.length - 1);
    }
    return text.toString();
  }

  private static void value(StringBuilder text, int depth, Object value) {
    if (!(value instanceof List<?> items)) {
      text.append(' ').append(scalar(String.valueOf(value), value instanceof String)).append('\n');
    } else if (items.isEmpty()) {
      text.append(" []\n");
    } else {
      text.append('\n');
      for (Object item : items) {
        String written = String.valueOf(item);
        text.append("    ".repeat(depth)).append("- ");
        text.append(scalar(written, !written.matches("\\d+"))).append('\n');
      }
    }
  }

  private static String scalar(String value, boolean isText) {
    boolean isPlain =
        PLAIN.matcher(value).matches()
            && !value.endsWith(":")
            && !OTHER_THAN_TEXT.matcher(value).matches();
    if (!isText || isPlain) {
      return value;
    }
    return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
  }

  private static void flatten(
      String prefix, MappingNode map, BiConsumer<String, @Nullable Object> values) {
    for (NodeTuple entry : map.getValue()) {
      String key = prefix + text(entry.getKeyNode()).toLowerCase(Locale.ROOT);
      Node value = entry.getValueNode();
      if (value instanceof MappingNode inner) {
        boolean isMerge = entry.getKeyNode().getTag().equals(Tag.MERGE);
        flatten(isMerge ? prefix : key + ".", inner, values);
      } else if (value instanceof SequenceNode items) {
        values.accept(key, items.getValue().stream().map(ConfigFile::text).toList());
      } else if (!key.isEmpty()) {
        values.accept(key, value.getTag().equals(Tag.NULL) ? null : text(value));
      }
    }
  }

  /**
   * Returns a scalar as written, but YAML's words for booleans as {@code true} or {@code false}.
   */
  private static String text(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw new CommandException(
          "While parsing config: yaml: line "
              + (node.getStartMark().getLine() + 1)
              + ": expected a string");
    }
    String text = scalar.getValue();
    return scalar.getTag().equals(Tag.BOOL)
        ? String.valueOf(TRUE.contains(text.toLowerCase(Locale.ROOT)))
        : text;
  }
}
