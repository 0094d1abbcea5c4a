package io.defradb.db.log;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The actors whose relationships an ACCESS entry of the log has changed. They are stored in place
 * of the entry's user, one per line after {@code +} or {@code -}. An actor is a DID, or {@code *}
 * for everyone.
 */
public record RelationshipChange(List<String> granted, List<String> revoked) {
  public RelationshipChange {
    granted = List.copyOf(granted);
    revoked = List.copyOf(revoked);
  }

  /** Returns the change of an ACCESS entry; {@code null} if the entry does not name it. */
  public static @Nullable RelationshipChange of(LogEntry entry) {
    String text = entry.user();
    return text == null ? null : new RelationshipChange(actors(text, "+"), actors(text, "-"));
  }

  private static List<String> actors(String text, String sign) {
    return text.lines()
        .filter(line -> line.startsWith(sign))
        .map(line -> line.substring(1))
        .toList();
  }

  public boolean concerns(String did) {
    return revokes(did) || granted.contains("*") || granted.contains(did);
  }

  public boolean revokes(String did) {
    return revoked.contains("*") || revoked.contains(did);
  }

  String toText() {
    return Stream.concat(
            granted.stream().map(actor -> "+" + actor), revoked.stream().map(actor -> "-" + actor))
        .collect(Collectors.joining("\n"));
  }
}
