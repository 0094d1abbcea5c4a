package io.defradb.document;

/**
 * A number as it is written in JSON or GraphQL. It stays a string until the kind of its field is
 * known, so that no digit is lost before.
 */
public record NumberLiteral(String text) {
  @Override
  public String toString() {
    return text;
  }
}
