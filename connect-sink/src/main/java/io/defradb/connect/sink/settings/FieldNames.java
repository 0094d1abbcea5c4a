package io.defradb.connect.sink.settings;

import java.util.regex.Pattern;

/** Turns the names of a record's fields into names that GraphQL allows. */
public final class FieldNames {
  private static final Pattern INVALID_CHARACTER = Pattern.compile("[^_0-9A-Za-z]");

  private FieldNames() {}

  /** Replaces invalid characters by underscores, and puts an underscore before a first digit. */
  public static String adjust(String name) {
    String valid = INVALID_CHARACTER.matcher(name).replaceAll("_");
    return !valid.isEmpty() && Character.isDigit(valid.charAt(0)) ? "_" + valid : valid;
  }
}
