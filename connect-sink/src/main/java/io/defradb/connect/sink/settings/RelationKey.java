package io.defradb.connect.sink.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A foreign key mapping in the Kafka sink's settings: names the record field that holds the key of
 * a related document, and the relation to set. {@code customer_no:customer.id} uses the value of
 * {@code customer_no} as the field {@code id} of the document to which the relation {@code
 * customer} refers. {@code customer_no:customer->Customer.id} also names its collection.
 *
 * @param target the collection to which a new relation refers; empty if it must exist already
 */
public record RelationKey(String recordField, String relation, String target, String keyField) {
  private static final Pattern ENTRY = Pattern.compile("([^:]+):(\\w+)(?:->(\\w+))?\\.(.+)");

  /** Parses an entry. Throws {@code IllegalArgumentException} with a clause for users. */
  public static RelationKey parse(String text) {
    Matcher parts = ENTRY.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "must be <record field>:<relation>.<key field>, or have <relation>-><collection>: "
              + text);
    }
    String target = parts.group(3);
    return new RelationKey(
        parts.group(1), parts.group(2), target == null ? "" : target, parts.group(4));
  }

  /** Returns the field in which the node stores the DocID of the related document. */
  public String linkField() {
    return relation + "_id";
  }

  /** Returns other names for the foreign keys whose own names belong to a relation. */
  static Map<String, String> displacedFields(List<RelationKey> keys) {
    Map<String, String> names = new HashMap<>();
    for (RelationKey key : keys) {
      String field = key.recordField;
      if (keys.stream().anyMatch(it -> field.equals(it.relation) || field.equals(it.linkField()))) {
        names.put(field, field + "_key");
      }
    }
    return names;
  }

  RelationKey renamed(Map<String, String> names) {
    return new RelationKey(
        names.getOrDefault(recordField, recordField), relation, target, keyField);
  }
}
