package io.defradb.fleet.yaml;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.Quotation;
import io.defradb.text.TextEncoding;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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
 * Parses YAML into a bounded tree. It expands aliases and merge keys, and rejects duplicate keys.
 */
final class YamlParser {
  private static final int CHARS_MAX = 2_000_000;
  private static final int DEPTH_MAX = 40;

  /** Bounds the expanded tree; each value counts {@value #VALUE_SIZE} in addition to its text. */
  private static final int SIZE_MAX = 8_000_000;

  private static final int VALUE_SIZE = 40;

  /** The braces of placeholders are masked, because they would end a value in an inline map. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([\\w./-]+)}");

  private static final Pattern MASKED = Pattern.compile("\\$\\x{E000}([\\w./-]+)\\x{E001}");
  private static final String MASK = "\\$" + (char) 0xE000 + "$1" + (char) 0xE001;

  private int size;

  private YamlParser() {}

  static YamlValue parse(String text) {
    if (text.length() > CHARS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the file is too large", "MaxCharacters", CHARS_MAX);
    }
    String masked = PLACEHOLDER.matcher(TextEncoding.withoutMark(text)).replaceAll(MASK);
    var options = new LoaderOptions();
    options.setMaxAliasesForCollections(SIZE_MAX / VALUE_SIZE);
    try {
      var parser = new ParserImpl(new StreamReader(new StringReader(masked)), options);
      Node root = new Composer(parser, new Resolver(), options).getSingleNode();
      return root == null
          ? YamlValue.empty("the file", 1)
          : new YamlParser().value("the file", line(root), root, 0);
    } catch (MarkedYAMLException e) {
      String problem =
          e.getProblem()
              + (text.indexOf(0xA0) < 0
                  ? ""
                  : "; the file has no-break spaces, which YAML reads as letters");
      throw YamlValue.error(
          e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1,
          problem.contains("(TAB)")
              ? "YAML does not allow a tab here: use spaces"
              : "invalid YAML: " + problem);
    } catch (YAMLException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the file is not valid YAML: " + e.getMessage());
    }
  }

  private YamlValue value(String key, int line, Node node, int depth) {
    size +=
        VALUE_SIZE
            + key.length()
            + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
    if (size > SIZE_MAX || depth > DEPTH_MAX) {
      throw YamlValue.error(
          line, "the file is too large or too deep when its aliases are expanded");
    }
    return switch (node) {
      case MappingNode mapping ->
          new YamlValue(key, line, null, true, null, entries(mapping, depth + 1));
      case SequenceNode sequence -> {
        List<YamlValue> items =
            sequence.getValue().stream().map(it -> value(key, line(it), it, depth + 1)).toList();
        yield new YamlValue(key, line, null, true, items, null);
      }
      default -> scalar(key, line, (ScalarNode) node);
    };
  }

  private static YamlValue scalar(String key, int line, ScalarNode scalar) {
    if (!scalar.getTag().startsWith(Tag.PREFIX)) {
      throw YamlValue.error(line, "put quotes around a value that begins with !");
    }
    return scalar.getTag().equals(Tag.NULL)
        ? YamlValue.empty(key, line)
        : YamlValue.of(
            key, line, MASKED.matcher(scalar.getValue()).replaceAll("\\${$1}"), scalar.isPlain());
  }

  private Map<String, YamlValue> entries(MappingNode mapping, int depth) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    for (NodeTuple entry : mapping.getValue()) {
      int line = line(entry.getKeyNode());
      String key = value("a key", line, entry.getKeyNode(), depth).text();
      YamlValue first = entries.put(key, value(key, line, entry.getValueNode(), depth));
      if (first != null) {
        throw YamlValue.error(
            line,
            "duplicate key "
                + Quotation.of(key)
                + ": merge it with the key in line "
                + first.line());
      }
    }
    YamlValue merged = entries.remove("<<");
    if (merged != null) {
      merged.list().forEach(it -> it.map().forEach(entries::putIfAbsent));
    }
    return entries;
  }

  private static int line(Node node) {
    return node.getStartMark().getLine() + 1;
  }
}
