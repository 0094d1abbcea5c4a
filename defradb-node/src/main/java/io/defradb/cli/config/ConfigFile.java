package io.defradb.cli.config;

import io.defradb.cli.command.CommandException;
import io.defradb.error.FileReason;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

  private ConfigFile() {}

  /** Reads the file; empty if it does not exist. */
  static Map<String, Object> read(Path file) {
    String text;
    try {
      text = TextEncoding.read(file);
    } catch (NoSuchFileException e) {
      return Map.of();
    } catch (IOException e) {
      throw new CommandException("open " + file + ": " + FileReason.of(e), e);
    }
    return readText(text);
  }

  /** Reads the content of a file. */
  static Map<String, Object> readText(String text) {
    Map<String, Object> values = new TreeMap<>();
    try {
      Node root = parse(text);
      if (root instanceof MappingNode map) {
        flatten("", map, values);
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
    return values;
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

  private static void flatten(String prefix, MappingNode map, Map<String, Object> values) {
    for (NodeTuple entry : map.getValue()) {
      String key = prefix + text(entry.getKeyNode()).toLowerCase(Locale.ROOT);
      Node value = entry.getValueNode();
      if (value instanceof MappingNode inner) {
        boolean isMerge = entry.getKeyNode().getTag().equals(Tag.MERGE);
        flatten(isMerge ? prefix : key + ".", inner, values);
      } else if (value instanceof SequenceNode items) {
        values.put(key, items.getValue().stream().map(ConfigFile::text).toList());
      } else if (!value.getTag().equals(Tag.NULL) && !key.isEmpty()) {
        values.put(key, text(value));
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
