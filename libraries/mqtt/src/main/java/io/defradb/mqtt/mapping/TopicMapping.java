package io.defradb.mqtt.mapping;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.SourceRow;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.JsonText;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.TopicFilter;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.text.TextEncoding;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A rule together with the type of its collection. Immutable. */
public final class TopicMapping {
  private final TopicRule rule;
  private final TopicFilter filter;
  private final Map<String, FieldKind> kinds = new HashMap<>();
  private final List<String> key;
  private final List<String> generated;

  /**
   * The write of a message.
   *
   * @param isRepeatable whether another delivery of the message would have the same key
   * @param missingPaths the paths of the rule that the payload lacks
   */
  public record Write(IngestOperation operation, boolean isRepeatable, Set<String> missingPaths) {}

  /** Throws INVALID_ARGUMENT if the rule does not fit the type; {@code null} = an ignoring rule. */
  TopicMapping(TopicRule rule, @Nullable CollectionVersion type) {
    this.rule = rule;
    this.filter = TopicFilter.parse(rule.topic());
    DocumentIdentity identity = type == null ? DocumentIdentity.NONE : type.identity();
    this.key = TopicRule.key(identity);
    this.generated = identity.generated();
    if (type != null) {
      for (CollectionField field : type.fields()) {
        if (field.isStored() && !field.crdt().isCounter()) {
          kinds.put(field.name(), type.valueKind(field));
        }
      }
      rule.check(kinds, identity);
      var values = new FieldValues(rule, Instant.EPOCH);
      rule.constants().forEach((name, text) -> values.ofText(name, kind(name), text));
    }
  }

  public TopicRule rule() {
    return rule;
  }

  boolean matches(String topic) {
    return filter.match(topic) != null;
  }

  /**
   * Converts a message with a matching topic. Throws a {@link DefraException} if it does not fit.
   *
   * @param isUpdating whether an existing document gets the time of receipt
   */
  public Write write(Message message, boolean isUpdating) {
    var convert = new FieldValues(rule, message.time());
    Map<String, Value> values = ofPayload(message.payload(), convert);
    Set<String> missingPaths =
        rule.fields().entrySet().stream()
            .filter(it -> !values.containsKey(it.getKey()))
            .map(Map.Entry::getValue)
            .collect(Collectors.toSet());
    Map<String, String> texts = new HashMap<>(rule.constants());
    texts.putAll(Objects.requireNonNull(filter.match(message.topic())));
    if (!rule.time().isEmpty()) {
      texts.put(rule.time(), message.time().toString());
    }
    texts.forEach(
        (name, text) -> {
          Value value = convert.ofText(name, kind(name), text);
          Value ofPayload = values.put(name, value);
          if (ofPayload != null && !ofPayload.equals(value)) {
            throw new DefraException(
                ErrorCode.INVALID_VALUE,
                "the payload has another value than the topic or the rule",
                "Field",
                name);
          }
        });
    boolean isRepeatable = !key.contains(rule.time());
    Map<String, Value> keyValues = new LinkedHashMap<>();
    for (String name : key) {
      Value value = values.remove(name);
      if (value == null && generated.contains(name)) {
        value = new Value.Text(message.id().toString());
        isRepeatable = false;
      }
      keyValues.put(name, ofKey(name, value));
    }
    var operation =
        new IngestOperation(
            IngestOperation.Kind.UPSERT,
            rule.collection(),
            0,
            new IngestOperation.ByKey(json(keyValues), false),
            json(values),
            null,
            Map.of(),
            EncryptionChoice.NONE,
            SourceRow.keeping(
                isUpdating || rule.time().isEmpty() ? Set.of() : Set.of(rule.time())));
    return new Write(operation, isRepeatable, missingPaths);
  }

  /** A time in a key has a single form, which is that of UTC. */
  private Value ofKey(String name, @Nullable Value value) {
    if (value == null || value.isNull()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE, "the message lacks a field of the key", "Field", name);
    }
    return kind(name) == FieldKind.DATE_TIME && value instanceof Value.Text time
        ? new Value.Text(DateTimes.instant(time.value()).toString())
        : value;
  }

  private Map<String, Value> ofPayload(Bytes payload, FieldValues convert) {
    Map<String, Value> values = new LinkedHashMap<>();
    if (!rule.value().isEmpty()) {
      values.put(rule.value(), convert.ofPayload(rule.value(), kind(rule.value()), payload));
      return values;
    }
    Object json = JsonText.parse(TextEncoding.toUtf8IfText(payload.unsafeArray()));
    if (rule.fields().isEmpty()) {
      if (!(json instanceof Map<?, ?> properties)) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE,
            "the payload is not a JSON object: name its field with `value` in the rule");
      }
      for (String name : generated) {
        if (properties.containsKey(name) && !rule.isUpdating()) {
          throw new DefraException(
              ErrorCode.INVALID_VALUE,
              "a property has the name of the generated field: list the properties with `fields`, and include that property only if it identifies the reading",
              "Property",
              name);
        }
      }
      properties.forEach(
          (name, input) ->
              values.put((String) name, convert.ofJson((String) name, kind((String) name), input)));
      return values;
    }
    rule.fields()
        .forEach(
            (name, path) ->
                PayloadPath.visit(
                    json,
                    path,
                    input -> values.put(name, convert.ofJson(name, kind(name), input))));
    if (key.containsAll(values.keySet())
        && (values.isEmpty() || values.size() < rule.fields().size())) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the payload has none of the values that the rule stores",
          "Paths",
          String.join(",", rule.fields().values()));
    }
    return values;
  }

  private FieldKind kind(String name) {
    FieldKind kind = kinds.get(name);
    if (kind == null) {
      throw new DefraException(
          ErrorCode.FIELD_NOT_FOUND,
          "the type has no field for a property of the payload: add the field, or list the wanted properties with `fields` in the rule",
          "Property",
          InputText.excerpt(name));
    }
    return kind;
  }

  private static Bytes json(Map<String, Value> values) {
    var json = new JsonWriter().beginObject();
    values.forEach((name, value) -> json.name(name).value(value));
    return Bytes.wrap(json.endObject().toBytes());
  }
}
