package io.defradb.fleet.mqtt;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT topic filter whose wildcards can name fields, as in {@code plant/+site/#path}.
 *
 * @param levels the levels as written
 */
public record TopicFilter(List<String> levels) {
  private static final Pattern LEVEL = Pattern.compile("[+#]([A-Za-z_]\\w*)?|[^+#\\x00]*");
  private static final int CHARS_MAX = 1024;

  /** Copies the list. */
  public TopicFilter {
    levels = List.copyOf(levels);
  }

  /** Parses a filter. Throws INVALID_ARGUMENT. */
  public static TopicFilter parse(String text) {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      throw invalid("a topic has 1 to " + CHARS_MAX + " characters");
    }
    if (text.startsWith("$share/")) {
      throw invalid("shared subscriptions are not supported");
    }
    List<String> levels = List.of(text.split("/", -1));
    for (int i = 0; i < levels.size(); i++) {
      String level = levels.get(i);
      if (!LEVEL.matcher(level).matches()) {
        throw invalid("a wildcard is a whole level: + or #, or with a field as in +sensor");
      }
      if (level.startsWith("#") && i < levels.size() - 1) {
        throw invalid("# must be the last level");
      }
    }
    return new TopicFilter(levels);
  }

  /** Returns the filter for the broker, without the names of fields. */
  public String subscription() {
    return levels.stream()
        .map(level -> isWildcard(level) ? level.substring(0, 1) : level)
        .collect(Collectors.joining("/"));
  }

  /** Returns the fields that the wildcards name. */
  public List<String> fields() {
    return levels.stream()
        .filter(level -> isWildcard(level) && level.length() > 1)
        .map(level -> level.substring(1))
        .toList();
  }

  /** Returns the levels of a topic by their fields; {@code null} if the topic does not match. */
  public @Nullable Map<String, String> match(String topic) {
    List<String> given = List.of(topic.split("/", -1));
    if (!covers(new TopicFilter(given))) {
      return null;
    }
    Map<String, String> fields = new LinkedHashMap<>();
    for (int i = 0; i < levels.size(); i++) {
      String level = levels.get(i);
      if (isWildcard(level) && level.length() > 1) {
        int end = level.startsWith("#") ? given.size() : i + 1;
        fields.put(level.substring(1), String.join("/", given.subList(i, end)));
      }
    }
    return fields;
  }

  /** Returns whether this filter matches every topic that another filter matches. */
  public boolean covers(TopicFilter other) {
    if (excludes(other)) {
      return false;
    }
    for (int i = 0; i < levels.size(); i++) {
      String own = levels.get(i);
      if (own.startsWith("#")) {
        return true;
      }
      if (i == other.levels.size()
          || other.levels.get(i).startsWith("#")
          || !(own.startsWith("+") || own.equals(other.levels.get(i)))) {
        return false;
      }
    }
    return levels.size() == other.levels.size();
  }

  /** Returns whether any topic matches both filters. */
  public boolean overlaps(TopicFilter other) {
    if (excludes(other) || other.excludes(this)) {
      return false;
    }
    for (int i = 0; i < Math.max(levels.size(), other.levels.size()); i++) {
      String own = i < levels.size() ? levels.get(i) : null;
      String theirs = i < other.levels.size() ? other.levels.get(i) : null;
      if ((own != null && own.startsWith("#")) || (theirs != null && theirs.startsWith("#"))) {
        return true;
      }
      if (own == null
          || theirs == null
          || !(isWildcard(own) || isWildcard(theirs) || own.equals(theirs))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the narrowest filter that covers this filter and another that overlaps it. */
  TopicFilter union(TopicFilter other) {
    List<String> union = new ArrayList<>();
    for (int i = 0; i < Math.max(levels.size(), other.levels.size()); i++) {
      String own = i < levels.size() ? levels.get(i) : "#";
      String theirs = i < other.levels.size() ? other.levels.get(i) : "#";
      if (own.startsWith("#") || theirs.startsWith("#")) {
        union.add("#");
        break;
      }
      union.add(own.equals(theirs) ? own : "+");
    }
    return new TopicFilter(union);
  }

  /** A wildcard in the first level does not match the broker's own topics, such as $SYS. */
  private boolean excludes(TopicFilter other) {
    return isWildcard(levels.getFirst()) && other.levels.getFirst().startsWith("$");
  }

  private static boolean isWildcard(String level) {
    return level.startsWith("+") || level.startsWith("#");
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }

  @Override
  public String toString() {
    return String.join("/", levels);
  }
}
