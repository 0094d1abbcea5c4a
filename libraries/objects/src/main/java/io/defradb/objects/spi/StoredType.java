package io.defradb.objects.spi;

import io.defradb.document.FieldKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parts of a collection's active version that a class must fit.
 *
 * @param kinds the kinds of the fields with values
 * @param indexed the fields with an index of their own
 * @param unique those of {@code indexed} whose index is unique
 * @param decimals the String fields that are declared decimal
 */
public record StoredType(
    Map<String, FieldKind> kinds,
    Set<String> counters,
    Set<String> key,
    Set<String> indexed,
    Set<String> unique,
    Set<String> decimals) {
  /** Returns a type to which fields and indexes are then added. */
  public static StoredType withKey(List<String> key) {
    return new StoredType(
        new HashMap<>(),
        new HashSet<>(),
        Set.copyOf(key),
        new HashSet<>(),
        new HashSet<>(),
        new HashSet<>());
  }

  public void addField(String name, FieldKind kind, boolean isCounter) {
    kinds.put(name, kind);
    if (isCounter) {
      counters.add(name);
    }
  }

  public void addIndex(List<String> fields, boolean isUnique) {
    if (fields.size() == 1) {
      indexed.addAll(fields);
      if (isUnique) {
        unique.addAll(fields);
      }
    }
  }
}
