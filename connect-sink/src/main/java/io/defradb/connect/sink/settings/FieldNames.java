package io.defradb.connect.sink.settings;

/** Turns the names of a record's fields into names that GraphQL allows. */
public final class FieldNames {
  private FieldNames() {}

  /** Replaces invalid characters by underscores, and puts an underscore before a first digit. */
  public static String adjust(String name) {
    String valid = SinkSettings.collectionName(name);
    return !valid.isEmpty() && Character.isDigit(valid.charAt(0)) ? "_" + valid : valid;
  }
}
