package io.defradb.objects.mapping;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a class reads the documents of its other versions, which lack some fields.
 *
 * @param defaulted the properties that may be neither null nor 0 while their fields are unset
 * @param clearable the properties for which a written null differs from a field that was never set
 * @param formerNames the names that the class reads but does not write
 * @param aliases the property of each former name that is a {@code JsonAlias}
 * @param presetCounters the counters with an initial value other than 0. An unset counter must show
 *     0, because increments are added to 0
 */
public record AbsentValues(
    Set<String> defaulted,
    Set<String> clearable,
    Set<String> formerNames,
    Map<String, String> aliases,
    Set<String> presetCounters) {
  static AbsentValues of(Class<?> type, ObjectMapper mapper, List<MappedField> fields) {
    var config = mapper.getDeserializationConfig();
    BeanDescription bean = config.introspect(mapper.constructType(type));
    Map<String, String> aliases = AliasReading.aliases(config, bean);
    Set<String> former =
        bean.findProperties().stream()
            .filter(
                it -> it.couldDeserialize() && !MappedRelation.isRelation(it.getRawPrimaryType()))
            .map(BeanPropertyDefinition::getName)
            .collect(Collectors.toCollection(TreeSet::new));
    fields.forEach(field -> former.remove(field.name()));
    Object initialObject = readEmpty(type, mapper);
    Object empty = former.isEmpty() ? initialObject : null; // a setter can fill any property
    Set<String> defaulted = new HashSet<>();
    Set<String> clearable = new HashSet<>();
    for (MappedField field : fields) {
      boolean isAliased = aliases.containsValue(field.name());
      if (!field.isId() && (isAliased || empty == null || hasInitialValue(field, empty))) {
        // For the filters that the database evaluates, an empty list equals none.
        if (isAliased
            || !field.kind().isArray()
            || (empty != null
                && field.valueIn(empty) instanceof Collection<?> initial
                && !initial.isEmpty())) {
          defaulted.add(field.name());
        }
        if (field.unsetValue() == null && !field.isCounter() && (isAliased || !type.isRecord())) {
          clearable.add(field.name());
        }
      } else if (!field.isId()
          && !field.kind().isArray()
          && isDerived(type, mapper, fields, field)) {
        defaulted.add(field.name());
      }
    }
    former.addAll(aliases.keySet());
    return new AbsentValues(
        defaulted, clearable, former, aliases, presetCounters(fields, initialObject));
  }

  private static Set<String> presetCounters(List<MappedField> fields, @Nullable Object empty) {
    return fields.stream()
        .filter(it ->
            it.isCounter()
                && empty != null
                && hasInitialValue(it, empty)
                && it.valueIn(empty) instanceof Number initial
                && initial.doubleValue() != 0)
        .map(MappedField::name)
        .collect(Collectors.toSet());
  }

  /** Returns whether the class fills an unset property from its other strings and numbers. */
  private static boolean isDerived(
      Class<?> type, ObjectMapper mapper, List<MappedField> fields, MappedField unset) {
    ObjectNode others = mapper.createObjectNode();
    for (MappedField field : fields) {
      if (field.valueClass() == String.class) {
        others.put(field.name(), "1");
      } else if (Number.class.isAssignableFrom(field.valueClass())) {
        others.put(field.name(), 1);
      }
    }
    others.remove(unset.name());
    try {
      return hasInitialValue(unset, mapper.readValue(others.toString(), type));
    } catch (IOException rejected) {
      return true; // the class cannot be examined, so Java must compare its unset values
    }
  }

  /** Returns the object of a document without values; null if the class rejects it. */
  private static @Nullable Object readEmpty(Class<?> type, ObjectMapper mapper) {
    try {
      return mapper.readValue("{}", type);
    } catch (IOException rejected) {
      return null;
    }
  }

  private static boolean hasInitialValue(MappedField field, Object empty) {
    try {
      Object value = field.valueIn(empty);
      return !(value instanceof NullNode) && !Objects.equals(value, field.unsetValue());
    } catch (IllegalArgumentException getterFailed) {
      return false;
    }
  }
}
