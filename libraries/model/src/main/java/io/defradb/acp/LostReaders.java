package io.defradb.acp;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The actors that could read a document before a change of its rights, and cannot read it
 * afterwards. Policies can subtract relations, so a grant can also take the right away.
 *
 * @param actors DIDs, or {@code *} if actors without relationships of their own have lost the right
 * @param exceptions the DIDs that {@code *} does not cover, because they could not read before
 */
public record LostReaders(List<String> actors, List<String> exceptions) {
  public static final LostReaders NONE = new LostReaders(List.of(), List.of());

  public LostReaders {
    actors = List.copyOf(actors);
    exceptions = List.copyOf(exceptions);
  }

  /**
   * Compares the right to read before and after a change.
   *
   * @param named the affected actors whose rights can differ from those of an anonymous caller
   */
  static LostReaders of(
      Collection<String> named, Predicate<String> couldRead, Predicate<String> canRead) {
    Predicate<String> hasLost = couldRead.and(canRead.negate());
    List<String> dids =
        named.stream().filter(actor -> !actor.equals(Relationships.EVERYBODY)).distinct().toList();
    return hasLost.test(Principal.ANONYMOUS.did())
        ? new LostReaders(
            List.of(Relationships.EVERYBODY), dids.stream().filter(couldRead.negate()).toList())
        : new LostReaders(dids.stream().filter(hasLost).toList(), List.of());
  }
}
