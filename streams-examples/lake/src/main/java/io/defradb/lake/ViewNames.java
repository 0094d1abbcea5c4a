package io.defradb.lake;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The names of the two SQL views that the data lake defines for a collection: one of its current
 * documents and one of all its changes. SQL ignores case, so two collections, or a collection and
 * the changes of another one, may need the same name. The first one in character order gets it,
 * collections before changes; the others get a number.
 *
 * @param documents the view of the current documents
 * @param changes the view of every change
 */
record ViewNames(String documents, String changes) {
  private static final String CHANGES = "_changes";

  /**
   * Returns the names of each collection, which do not depend on the order of {@code collections}.
   */
  static SortedMap<String, ViewNames> of(Collection<String> collections) {
    var taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    SortedMap<String, String> documents = new TreeMap<>();
    for (String collection : new TreeSet<>(collections)) {
      documents.put(collection, taken.add(collection) ? collection : "");
    }
    documents.replaceAll((collection, name) -> name.isEmpty() ? free(collection, taken) : name);
    SortedMap<String, ViewNames> names = new TreeMap<>();
    documents.forEach((collection, name) ->
        names.put(collection, new ViewNames(name, free(name + CHANGES, taken))));
    return names;
  }

  /** Returns {@code wanted}, with a number if it is taken, and adds the result to {@code taken}. */
  static String free(String wanted, Collection<String> taken) {
    String name = wanted;
    for (int number = 2; !taken.add(name); number++) {
      name = wanted + "_" + number;
    }
    return name;
  }

  /** Returns whether these are the names that {@code collection} has without a conflict. */
  boolean areUsual(String collection) {
    return documents.equals(collection) && changes.equals(collection + CHANGES);
  }
}
