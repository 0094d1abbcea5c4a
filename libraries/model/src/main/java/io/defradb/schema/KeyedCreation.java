package io.defradb.schema;

import java.util.Collection;

/**
 * Recognizes the commits that precede the values of a new document with a key. The first commit has
 * only the key, and a second commit may have the initial counters. No reader sees these states,
 * although their unset fields would match a filter such as {@code site != south}.
 */
public final class KeyedCreation {
  private KeyedCreation() {}

  /**
   * Returns whether a commit has the form of such a commit. The caller checks that another commit
   * follows it. A sink creates documents in this way without a declared key, and does not sign
   * these commits.
   *
   * @param fields the names of the fields that the commit writes
   */
  public static boolean mayBegin(
      CollectionVersion collection, long height, boolean isSigned, Collection<String> fields) {
    if (height == 1) {
      return collection.identity().hasKey() || !isSigned;
    }
    return height == 2
        && !isSigned
        && fields.stream()
            .allMatch(
                name -> collection.field(name).filter(it -> it.crdt().isCounter()).isPresent());
  }
}
