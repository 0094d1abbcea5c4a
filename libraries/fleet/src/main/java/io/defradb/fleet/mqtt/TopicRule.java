package io.defradb.fleet.mqtt;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.validation.Suggestions;
import io.defradb.schema.DocumentIdentity;
import io.defradb.text.Quotation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Maps the messages of some topics to documents. An empty string stands for an omitted option.
 *
 * @param topic a {@link TopicFilter}
 * @param collection empty if the messages are ignored
 * @param value the field that gets the whole payload
 * @param fields the path in the JSON payload of each field. If it and {@code value} are empty, each
 *     property of the payload is a field
 * @param constants the values of fields that all documents get
 * @param time the field that gets the time of receipt, unless {@code fields} finds a time for it
 * @param timeZone the zone of times without an offset
 * @param epoch the unit of times that are numbers, one of {@link #EPOCH_UNITS}
 * @param isUpdating whether a message may change the document of its key
 * @param each the path of an array whose items are the readings
 * @param newest the field with the time that decides whether a message is newer than the document
 * @param isOptional whether it is no mistake if no message has one of the paths
 */
public record TopicRule(
    String topic,
    String collection,
    String value,
    Map<String, String> fields,
    Map<String, String> constants,
    String time,
    String timeZone,
    String epoch,
    boolean isUpdating,
    String each,
    String newest,
    boolean isOptional) {
  /** Stands between the paths of a field that has several, of which the first present counts. */
  public static final String OR = " or ";

  /** The units of times that are numbers. Each is a thousandth of the previous unit. */
  public static final List<String> EPOCH_UNITS =
      List.of("seconds", "milliseconds", "microseconds", "nanoseconds");

  /** Copies the maps. */
  public TopicRule {
    fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    constants = Collections.unmodifiableMap(new TreeMap<>(constants));
  }

  /** Returns the fields that identify a document: the type's key, or else a generated field. */
  public static List<String> key(DocumentIdentity identity) {
    return identity.hasKey() ? identity.key() : identity.generated().stream().limit(1).toList();
  }

  /** Returns the rule with the values of its placeholders. Throws INVALID_ARGUMENT. */
  TopicRule filled(UnaryOperator<String> placeholders) {
    String filter = placeholders.apply(topic);
    if (!wildcards(filter).equals(wildcards(topic))) {
      throw invalid("a label in the topic " + Quotation.of(topic) + " contains + or #");
    }
    Map<String, String> values = new TreeMap<>(constants);
    values.replaceAll((field, text) -> placeholders.apply(text));
    return new TopicRule(
        filter,
        collection,
        value,
        fields,
        values,
        time,
        timeZone,
        epoch,
        isUpdating,
        each,
        newest,
        isOptional);
  }

  private static String wildcards(String filter) {
    return filter.replaceAll("[^+#]", "");
  }

  /**
   * Throws INVALID_ARGUMENT unless the rule fits a type, and tells its messages apart.
   *
   * @param kinds the fields that a message can set, which excludes counters
   */
  public void check(Map<String, FieldKind> kinds, DocumentIdentity identity) {
    List<String> ofTopic = new ArrayList<>(TopicFilter.parse(topic).fields());
    ofTopic.addAll(constants.keySet());
    List<String> named = new ArrayList<>(ofTopic);
    named.addAll(fields.keySet());
    Stream.of(value, fields.containsKey(time) ? "" : time)
        .filter(name -> !name.isEmpty())
        .forEach(named::add);
    for (String name : named) {
      if (!kinds.containsKey(name)) {
        throw invalid(
            (collection
                    + " has no field "
                    + Quotation.of(name)
                    + " that a message can set."
                    + Suggestions.didYouMean(name, kinds.keySet()))
                .replaceFirst("\\.$", ""));
      }
      if (named.indexOf(name) != named.lastIndexOf(name)) {
        throw invalid("the field " + name + " gets two values");
      }
    }
    if (!time.isEmpty() && kinds.get(time) != FieldKind.DATE_TIME) {
      throw invalid("the time of receipt needs a DateTime field, but " + time + " is none");
    }
    if (!newest.isEmpty()
        && !(isUpdating && identity.hasKey() && kinds.get(newest) == FieldKind.DATE_TIME)) {
      throw invalid("newest needs `update: true`, a type with a @key, and a DateTime field");
    }
    checkKey(identity, ofTopic, named);
  }

  private void checkKey(DocumentIdentity identity, List<String> ofTopic, List<String> named) {
    List<String> key = key(identity);
    if (key.isEmpty()) {
      throw invalid(
          "equal messages would be one document of "
              + collection
              + ": give the type a @key, or a field such as `id: String @generated`");
    }
    boolean takesAll = value.isEmpty() && fields.isEmpty();
    for (String name : key) {
      if (!takesAll && !named.contains(name) && !identity.generated().contains(name)) {
        throw invalid(
            "the rule gives no value to " + name + ", which is in the key of " + collection);
      }
    }
    if (!isUpdating && ofTopic.containsAll(key)) {
      throw invalid(
          "all messages of a topic have the same key in "
              + collection
              + ": add `update: true` to keep the last state, or add a time or a number to the key");
    }
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
