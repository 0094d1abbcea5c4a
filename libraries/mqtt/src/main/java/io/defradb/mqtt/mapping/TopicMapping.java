package io.defradb.mqtt.mapping;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.JsonText;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.TopicFilter;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.text.TextEncoding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A rule together with the type of its collection. Immutable. */
final class TopicMapping {
  private static final int ITEMS_MAX = 10_000;

  private final TopicRule rule;
  private final TopicFilter filter;
  private final Map<String, FieldKind> kinds = new HashMap<>();
  private final List<String> key;
  private final List<String> generated;

  /** Throws INVALID_ARGUMENT if the rule does not fit the type. */
  TopicMapping(TopicRule rule, CollectionVersion type) {
    this.rule = rule;
    this.filter = TopicFilter.parse(rule.topic());
    this.key = TopicRule.key(type.identity());
    this.generated = type.identity().generated();
    for (CollectionField field : type.fields()) {
      if (field.isStored() && !field.crdt().isCounter()) {
        kinds.put(field.name(), type.valueKind(field));
      }
    }
    rule.check(kinds, type.identity());
    var values = new FieldValues(rule, Instant.EPOCH);
    rule.constants().forEach((name, text) -> values.ofText(name, kind(name), text));
  }

  /**
   * Converts a message with a matching topic.
   *
   * @param number the number of earlier rules that write the message to the same collection
   */
  List<Reading> read(Message message, int number) {
    var convert = new FieldValues(rule, message.time());
    Bytes payload = message.payload();
    List<Reading> readings = new ArrayList<>();
    try {
      if (!rule.value().isEmpty() && rule.each().isEmpty()) {
        Map<String, Value> values = new LinkedHashMap<>();
        if (!FieldValues.isAbsent(kind(rule.value()), payload)) {
          values.put(rule.value(), convert.ofPayload(rule.value(), kind(rule.value()), payload));
        }
        return List.of(reading(message, values, Set.of(), () -> message.id(number, 0)));
      }
      if (FieldValues.isAbsent(FieldKind.FLOAT64, payload)) {
        return List.of(new Reading.Empty(rule, Set.of()));
      }
      Object json = JsonText.parse(TextEncoding.toUncheckedUtf8(payload.unsafeArray()));
      for (Object item : items(json)) {
        int position = readings.size();
        try {
          Set<String> missing = new TreeSet<>();
          readings.add(
              reading(
                  message,
                  ofItem(item, json, convert, missing),
                  missing,
                  () -> message.id(number, position)));
        } catch (DefraException unfit) {
          readings.add(
              new Reading.Unfit(
                  rule,
                  (Objects.equals(item, json) ? unfit : unfit.with("Item", position))
                      .getMessage()));
        }
      }
    } catch (DefraException unfit) {
      return List.of(new Reading.Unfit(rule, unfit.getMessage()));
    }
    return readings.isEmpty()
        ? List.of(new Reading.Empty(rule, Set.copyOf(rule.fields().keySet())))
        : readings;
  }

  /**
   * Returns the readings of a payload. An array has several, unless a path names a position in it.
   */
  private List<?> items(@Nullable Object json) {
    List<@Nullable Object> items = new ArrayList<>();
    Consumer<@Nullable Object> add =
        found ->
            items.addAll(found instanceof List<?> list ? list : Collections.singletonList(found));
    if (!rule.each().isEmpty()) {
      PayloadPath.visit(json, rule.each(), add);
    } else if (rule.fields().values().stream().anyMatch(path -> path.matches("\\d+(\\..*)?"))) {
      items.add(json);
    } else {
      add.accept(json);
    }
    if (items.size() > ITEMS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the array has more than " + ITEMS_MAX + " readings");
    }
    return items;
  }

  /** Completes the values of the payload by those of the topic and the rule. Changes the map. */
  private Reading reading(
      Message message, Map<String, Value> values, Set<String> missing, Supplier<UUID> id) {
    boolean wantsOnlyKey =
        key.contains(rule.value())
            || (rule.value().isEmpty() && missing.isEmpty() && key.containsAll(values.keySet()));
    // Only a state can be cleared by a null.
    if (values.isEmpty()
        || (!wantsOnlyKey
            && values.entrySet().stream()
                .allMatch(it ->
                    key.contains(it.getKey()) || (it.getValue().isNull() && !rule.isUpdating())))) {
      return new Reading.Empty(rule, missing);
    }
    List<Instant> times = new ArrayList<>();
    values.forEach((name, value) -> {
      if (kind(name) == FieldKind.DATE_TIME && value instanceof Value.Text time) {
        times.add(DateTimes.instant(time.value()));
      }
    });
    var convert = new FieldValues(rule, message.time());
    Map<String, String> texts = new HashMap<>(rule.constants());
    texts.putAll(Objects.requireNonNull(filter.match(message.topic())));
    boolean isStated =
        rule.fields().containsKey(rule.time())
            && !values.getOrDefault(rule.time(), Value.NULL).isNull();
    if (!rule.time().isEmpty() && !isStated) {
      values.remove(rule.time(), Value.NULL);
      texts.put(rule.time(), message.time().toString());
    }
    texts.forEach((name, text) -> {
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
    boolean isRepeatable = isStated || !key.contains(rule.time());
    Map<String, Value> keyValues = new LinkedHashMap<>();
    for (String name : key) {
      Value value = values.remove(name);
      if (value == null && generated.contains(name)) {
        value = new Value.Text(id.get().toString());
        isRepeatable = false;
      }
      keyValues.put(name, ofKey(name, value));
    }
    return new Reading.Values(rule, keyValues, values, isRepeatable, missing, times);
  }

  /** A time in a key has a single form, which is that of UTC. */
  private Value ofKey(String name, @Nullable Value value) {
    if (value == null || value.isNull()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the message lacks a field of the key",
          "Field",
          name,
          "Path",
          rule.fields().getOrDefault(name, name));
    }
    return kind(name) == FieldKind.DATE_TIME && value instanceof Value.Text time
        ? new Value.Text(DateTimes.instant(time.value()).toString())
        : value;
  }

  /**
   * Returns the wanted values of a reading. A path that an item lacks is looked up in the whole
   * payload, which can have the device and the time of all its readings.
   *
   * @param missing receives the fields whose paths are absent
   */
  private Map<String, Value> ofItem(
      @Nullable Object item, @Nullable Object payload, FieldValues convert, Set<String> missing) {
    Map<String, @Nullable Object> inputs = new LinkedHashMap<>();
    if (!rule.value().isEmpty()) {
      inputs.put(rule.value(), item);
    } else if (rule.fields().isEmpty()) {
      properties(item).forEach((name, input) -> inputs.put((String) name, input));
    }
    rule.fields()
        .forEach((name, path) -> {
          for (String each : path.split(TopicRule.OR, -1)) {
            if (!inputs.containsKey(name)) {
              PayloadPath.visit(
                  rule.each().isEmpty() ? null : payload, each, input -> inputs.put(name, input));
              PayloadPath.visit(item, each, input -> inputs.put(name, input));
            }
          }
          if (!inputs.containsKey(name)) {
            missing.add(name);
          }
        });
    Map<String, Value> values = new LinkedHashMap<>();
    inputs.forEach((name, input) ->
        values.put(
            name,
            FieldValues.isAbsent(kind(name), input)
                ? Value.NULL
                : convert.ofJson(name, kind(name), input)));
    return values;
  }

  private Map<?, ?> properties(@Nullable Object item) {
    if (!(item instanceof Map<?, ?> properties)) {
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
    return properties;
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
}
