package io.defradb.connect.sink.settings;

/**
 * A foreign key mapping in the Kafka sink's settings: names the record field that holds the key of
 * a related document, and the relation to set. {@code customer_no:customer.id} uses the value of
 * {@code customer_no} as the field {@code id} of the document to which the relation {@code
 * customer} refers.
 */
public record RelationKey(String recordField, String relation, String keyField) {

  /** Parses an entry. Throws {@code IllegalArgumentException} with a clause for users. */
  public static RelationKey parse(String text) {
    int colon = text.indexOf(':');
    int dot = text.indexOf('.', colon);
    if (colon < 1 || dot < colon + 2 || dot == text.length() - 1) {
      throw new IllegalArgumentException("must be <record field>:<relation>.<key field>: " + text);
    }
    return new RelationKey(
        text.substring(0, colon), text.substring(colon + 1, dot), text.substring(dot + 1));
  }
}
