package io.defradb.connect.source.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings that hash, mask or truncate fields. As in Debezium, their names contain their
 * parameters. Immutable.
 */
public record FieldMasks(List<Rule> rules) {
  /** The salt of the hashes whose settings name none. */
  static final String SALT = "column.mask.hash.salt";

  private static final String WITH_SALT = ".with.salt.";
  private static final Pattern ASTERISKS =
      Pattern.compile("column\\.mask\\.with\\.(\\d{1,4})\\.chars");
  private static final Pattern TRUNCATION =
      Pattern.compile("column\\.truncate\\.to\\.(\\d{1,9})\\.chars");
  private static final Pattern HASH =
      Pattern.compile("column\\.mask\\.hash\\.(v2\\.)?([^.]+)(?:\\.with\\.salt\\.(.+))?");

  /**
   * One setting.
   *
   * @param key its name, which can contain a salt
   * @param fields {@code field} or {@code Collection.field}
   */
  public record Rule(String key, FieldMask mask, List<String> fields) {
    @Override
    public String toString() {
      return withoutSalt(key);
    }
  }

  /** Returns whether a setting is meant as a mask, even if its name is malformed. */
  static boolean isMask(String key) {
    return !key.equals(SALT)
        && (key.startsWith("column.mask") || key.startsWith("column.truncate"));
  }

  /** Returns the name of a setting for logs. */
  public static String withoutSalt(String key) {
    int salt = key.indexOf(WITH_SALT);
    return salt < 0 ? key : key.substring(0, salt + WITH_SALT.length()) + Password.HIDDEN;
  }

  /** Reads the masks, and passes the names and faults of invalid settings to {@code errors}. */
  static FieldMasks parse(Map<String, ?> given, BiConsumer<String, String> errors) {
    List<Rule> rules = new ArrayList<>();
    new TreeMap<>(given)
        .forEach((key, value) -> {
          if (isMask(key)) {
            try {
              rules.add(
                  new Rule(key, mask(key, Objects.toString(given.get(SALT), "")), fields(value)));
            } catch (IllegalArgumentException e) {
              errors.accept(key, String.valueOf(e.getMessage()));
            }
          }
        });
    return new FieldMasks(List.copyOf(rules));
  }

  private static List<String> fields(Object value) {
    return Arrays.stream(Objects.toString(value, "").split(",", -1))
        .map(String::strip)
        .filter(field -> !field.isEmpty())
        .toList();
  }

  private static FieldMask mask(String key, String commonSalt) {
    Matcher name = ASTERISKS.matcher(key);
    if (name.matches()) {
      return new FieldMask.Asterisks(Integer.parseInt(name.group(1)));
    }
    if (name.usePattern(TRUNCATION).matches()) {
      return new FieldMask.Truncation(Integer.parseInt(name.group(1)));
    }
    if (!name.usePattern(HASH).matches()) {
      throw new IllegalArgumentException(
          "is not a setting. Use column.mask.with.N.chars, column.truncate.to.N.chars or"
              + " column.mask.hash.v2.ALGORITHM");
    }
    String salt = Objects.requireNonNullElse(name.group(3), commonSalt);
    if (salt.isEmpty()) {
      throw new IllegalArgumentException("needs a salt: set " + SALT);
    }
    var hash = new FieldMask.Hash(name.group(2), new Password(salt), name.group(1) == null);
    var unused = hash.digest();
    return hash;
  }

  /**
   * Returns the settings that name a field.
   *
   * @param names by which the settings may name the field
   */
  public List<Rule> of(String collection, List<String> names) {
    return rules.stream()
        .filter(rule -> ChangeFilter.isListed(rule.fields, collection, names))
        .toList();
  }

  /** Returns the settings that may name a field of a collection. */
  List<Rule> of(String collection) {
    return rules.stream()
        .filter(rule ->
            rule.fields.stream()
                .anyMatch(field -> !field.contains(".") || field.startsWith(collection + ".")))
        .toList();
  }
}
