package io.defradb.db.ingest;

import static io.defradb.db.ingest.SourceEntries.SEPARATOR;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The version of the record that has last stated each field of a document. A partial update leaves
 * other fields at older versions, so a late record may still have their latest values. Not
 * thread-safe.
 */
final class FieldVersions {
  private final @Nullable BigInteger others;
  private final Map<String, BigInteger> stated = new TreeMap<>();

  /**
   * @param others the version of all fields until they are stated; {@code null}: older than any
   */
  FieldVersions(@Nullable BigInteger others) {
    this.others = others;
  }

  /** Parses the result of {@link #text}. */
  static FieldVersions parse(String text) {
    String[] parts = text.split(SEPARATOR, -1);
    var versions = new FieldVersions(parts[0].isEmpty() ? null : new BigInteger(parts[0]));
    for (int i = 1; i < parts.length; i++) {
      List<String> words = List.of(parts[i].split(" ", -1));
      versions.state(words.subList(1, words.size()), new BigInteger(words.get(0)));
    }
    return versions;
  }

  @Nullable BigInteger of(String field) {
    return stated.containsKey(field) ? stated.get(field) : others;
  }

  boolean isOlder(String field, BigInteger version) {
    BigInteger current = of(field);
    return current == null || current.compareTo(version) < 0;
  }

  void state(Collection<String> fields, BigInteger version) {
    fields.forEach(field -> stated.put(field, version));
  }

  String text() {
    Map<BigInteger, List<String>> groups = new TreeMap<>();
    stated.forEach(
        (field, version) -> groups.computeIfAbsent(version, _ -> new ArrayList<>()).add(field));
    var text = new StringBuilder(Objects.toString(others, ""));
    groups.forEach((version, fields) ->
        text.append(SEPARATOR).append(version).append(' ').append(String.join(" ", fields)));
    return text.toString();
  }
}
