package io.defradb.connect.source.topic;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates topic names against Kafka's rules for length, allowed characters and collisions. */
public final class TopicNames {
  private static final int LENGTH_MAX = 249;

  /** Groups and escaped characters of a replacement. */
  private static final Pattern STAND_INS = Pattern.compile("\\$\\{[^}]*}|\\$\\d|\\\\.");

  private TopicNames() {}

  /**
   * Returns the reason why Kafka rejects a topic name, as a clause that follows its subject: {@code
   * "has 300 characters, …"}. It contains at most one character of the name itself. Returns null
   * for a valid name.
   */
  public static @Nullable String fault(@Nullable String name) {
    if (name == null || name.isEmpty()) {
      return "is empty";
    }
    if (name.equals(".") || name.equals("..")) {
      return "is " + name + ", which Kafka rejects";
    }
    for (int at = 0; at < name.length(); at++) {
      if (!isAllowed(name.charAt(at))) {
        return "has the character " + described(name.codePointAt(at)) + ", which Kafka rejects";
      }
    }
    return name.length() > LENGTH_MAX
        ? "has " + name.length() + " characters, and Kafka allows " + LENGTH_MAX
        : null;
  }

  /**
   * Returns the error that all names created by a replacement have, or null. Placeholders such as
   * {@code $1} and {@code ${name}} are assumed to be valid.
   */
  public static @Nullable String faultOfReplacement(String replacement) {
    return fault(STAND_INS.matcher(replacement).replaceAll("x"));
  }

  /**
   * Returns why a collection has no valid topic, in the format of {@link #fault}, or null. An
   * exception of the strategy means that it has no name for the collection.
   */
  public static @Nullable String fault(TopicNamingStrategy strategy, String collection) {
    try {
      return fault(strategy.dataChangeTopic(collection));
    } catch (RuntimeException e) {
      return "has no name: " + e.getMessage();
    }
  }

  /**
   * Returns the key by which Kafka detects collisions. It rejects a second topic with the same key,
   * because its metrics could not distinguish them.
   */
  public static String collisionKey(String name) {
    return name.replace('.', '_');
  }

  private static boolean isAllowed(char letter) {
    return letter >= 'a' && letter <= 'z'
        || letter >= 'A' && letter <= 'Z'
        || letter >= '0' && letter <= '9'
        || letter == '.'
        || letter == '_'
        || letter == '-';
  }

  private static String described(int codePoint) {
    String name = Character.getName(codePoint);
    return String.format("U+%04X", codePoint) + (name == null ? "" : " (" + name + ")");
  }
}
