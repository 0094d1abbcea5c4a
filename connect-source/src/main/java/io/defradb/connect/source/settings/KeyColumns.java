package io.defradb.connect.source.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/** The fields that replace the DocID as the key of a collection's records. Immutable. */
public record KeyColumns(List<Rule> rules) {
  /** The name of the setting, as in Debezium. */
  public static final String KEY = "message.key.columns";

  /**
   * One part of the setting.
   *
   * @param collections a regular expression that matches whole names
   */
  public record Rule(Pattern collections, List<String> fields) {
    boolean matches(String collection) {
      return collections.matcher(collection).matches();
    }
  }

  /** Parses a text such as {@code Customer:id;Line:order,number}. Throws ConfigException. */
  static KeyColumns parse(String text) {
    List<Rule> rules = new ArrayList<>();
    for (String part : text.split(";", -1)) {
      if (part.isBlank()) {
        continue;
      }
      int colon = part.lastIndexOf(':');
      List<String> fields =
          Arrays.stream(part.substring(colon + 1).split(",", -1)).map(String::strip).toList();
      if (colon < 1 || fields.contains("") || Set.copyOf(fields).size() < fields.size()) {
        throw new ConfigException(
            KEY,
            text,
            "must name distinct fields by collection, as in Customer:id;Line:order,number");
      }
      String collections = part.substring(0, colon).strip();
      Regexes.check(KEY, collections);
      rules.add(new Rule(Pattern.compile(collections), fields));
    }
    return new KeyColumns(List.copyOf(rules));
  }

  /** Returns the fields of the first rule that matches a collection; empty for the DocID. */
  public List<String> of(String collection) {
    for (Rule rule : rules) {
      if (rule.matches(collection)) {
        return rule.fields();
      }
    }
    return List.of();
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }
}
