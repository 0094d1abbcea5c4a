package io.defradb.db.log;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The actors that an ACCESS entry of the log concerns. They are stored in place of the entry's
 * user, one per line after {@code +}, {@code -} or {@code !}. An actor is a DID, or {@code *} for
 * everyone.
 *
 * @param changed the actors that have gained or lost a relationship
 * @param revoked the actors that have lost the right to read the document
 * @param exceptions the actors that a revocation from everyone does not cover
 */
public record RelationshipChange(
    List<String> changed, List<String> revoked, List<String> exceptions) {
  public RelationshipChange {
    changed = List.copyOf(changed);
    revoked = List.copyOf(revoked);
    exceptions = List.copyOf(exceptions);
  }

  /** Returns the change of an ACCESS entry; {@code null} if the entry does not name it. */
  public static @Nullable RelationshipChange of(LogEntry entry) {
    String text = entry.user();
    return text == null
        ? null
        : new RelationshipChange(actors(text, "+"), actors(text, "-"), actors(text, "!"));
  }

  private static List<String> actors(String text, String sign) {
    return text.lines()
        .filter(line -> line.startsWith(sign))
        .map(line -> line.substring(1))
        .toList();
  }

  public boolean concerns(String did) {
    return changed.contains("*") || changed.contains(did);
  }

  public boolean revokes(String did) {
    return revoked.contains(did) || (revoked.contains("*") && !exceptions.contains(did));
  }

  String toText() {
    return Stream.of(lines("+", changed), lines("-", revoked), lines("!", exceptions))
        .flatMap(List::stream)
        .collect(Collectors.joining("\n"));
  }

  /** Omits an actor with a line break, which no caller has, because it would read as two actors. */
  private static List<String> lines(String sign, List<String> actors) {
    return actors.stream()
        .filter(actor -> actor.indexOf('\n') < 0 && actor.indexOf('\r') < 0)
        .map(actor -> sign + actor)
        .toList();
  }
}
