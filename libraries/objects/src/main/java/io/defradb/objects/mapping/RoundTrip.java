package io.defradb.objects.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import io.defradb.logging.Loggers;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.net.URL;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares an object with the copy that was read from its stored values. It needs no {@code
 * equals}, and does not trust one that compares only IDs. Thread-safe.
 */
final class RoundTrip {
  private static final Logger LOG = Loggers.get("objects");

  private final ObjectMapper mapper;
  private final Map<Class<?>, BeanShape> shapes = new ConcurrentHashMap<>();
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();

  /** The first difference, with its remedy. It has no values. */
  record Difference(String path, String reason) {
    Difference(String reason) {
      this("", reason);
    }

    Difference in(String property) {
      return new Difference(path.isEmpty() ? property : property + "." + path, reason);
    }
  }

  RoundTrip(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  @Nullable Difference find(Object saved, Object read) {
    return find(saved, read, Collections.newSetFromMap(new IdentityHashMap<>(4)));
  }

  /** Compares two values. {@code outer} has the objects that contain them, which ends cycles. */
  private @Nullable Difference find(
      @Nullable Object saved, @Nullable Object read, Set<Object> outer) {
    if (saved == read
        || (saved instanceof String && saved.equals(read))
        || (isAbsent(saved) && isAbsent(read))) {
      return null;
    }
    if (saved instanceof ToOne || saved instanceof ToMany) {
      return new Difference("a relation must be a property of the collection's own class");
    }
    if (saved == null || read == null) {
      return new Difference(
          saved == null
              ? "null would be read as a default value; set a value, or remove the default"
              : "the value would be read as null; add a setter or a constructor parameter");
    }
    return switch (saved) {
      case Optional<?> one when read instanceof Optional<?> other ->
          find(one.orElse(null), other.orElse(null), outer);
      case Map<?, ?> one when read instanceof Map<?, ?> other -> inMaps(one, other, outer);
      case Collection<?> one
          when read instanceof Collection<?> other
              && (one instanceof Set) == (other instanceof Set) ->
          inElements(one, other, outer);
      case Object[] one when read instanceof Object[] other ->
          inElements(Arrays.asList(one), Arrays.asList(other), outer);
      // The conversion of values has checked its numbers.
      case JsonNode _ when read instanceof JsonNode -> null;
      default ->
          declaredClass(saved) == declaredClass(read)
              ? inObjects(saved, read, outer)
              : inClasses(saved, read);
    };
  }

  private static boolean isAbsent(@Nullable Object value) {
    return value == null
        || value instanceof NullNode
        || Optional.empty().equals(value)
        || OptionalInt.empty().equals(value)
        || OptionalLong.empty().equals(value)
        || OptionalDouble.empty().equals(value);
  }

  private static Class<?> declaredClass(Object value) {
    Class<?> type = value.getClass();
    return type.isAnonymousClass() ? Objects.requireNonNull(type.getSuperclass()) : type;
  }

  private @Nullable Difference inClasses(Object saved, Object read) {
    String change =
        "a " + saved.getClass().getName() + " is read as a " + read.getClass().getName();
    if (saved instanceof Number
        && read instanceof Number
        && new BigDecimal(saved.toString()).compareTo(new BigDecimal(read.toString())) == 0) {
      warn("In a property without a declared type, " + change + " with the same value");
      return null;
    }
    return !shape(saved).isBean() && saved.equals(read)
        ? null
        : new Difference(
            change
                + "; declare the property with its exact type, or add @JsonTypeInfo and @JsonSubTypes to the declared type");
  }

  private @Nullable Difference inMaps(Map<?, ?> saved, Map<?, ?> read, Set<Object> outer) {
    if (saved.size() != read.size() || !read.keySet().containsAll(saved.keySet())) {
      return new Difference(
          "the map would be read with other keys; use strings, numbers or enums of a declared type");
    }
    if (saved instanceof LinkedHashMap
        && !Arrays.equals(saved.keySet().toArray(), read.keySet().toArray())) {
      warn("A LinkedHashMap is read in the order of its keys. Use a list to keep an order");
    }
    for (Map.Entry<?, ?> entry : saved.entrySet()) {
      Difference found = find(entry.getValue(), read.get(entry.getKey()), outer);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private @Nullable Difference inElements(
      Collection<?> saved, Collection<?> read, Set<Object> outer) {
    if (saved.size() != read.size()) {
      return new Difference(
          "another number of elements would be read; add a setter, or use a List");
    }
    if (saved instanceof Set) {
      return inSets(saved, read, outer);
    }
    Iterator<?> copies = read.iterator();
    for (Object element : saved) {
      Difference found = find(element, copies.next(), outer);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private @Nullable Difference inSets(Collection<?> saved, Collection<?> read, Set<Object> outer) {
    Map<Object, Object> copies = new HashMap<>();
    read.forEach(copy -> copies.put(copy, copy));
    for (Object element : saved) {
      Difference found = find(element, copies.getOrDefault(element, read.iterator().next()), outer);
      if (found != null && read.stream().allMatch(copy -> find(element, copy, outer) != null)) {
        return found;
      }
    }
    return null;
  }

  private @Nullable Difference inObjects(Object saved, Object read, Set<Object> outer) {
    BeanShape shape = shape(read);
    if (!shape.isBean()) {
      return areEqual(saved, read)
          ? null
          : new Difference(
              "another value would be read; check its format, serializer and setter, or mark it @JsonIgnore");
    }
    if (!outer.isEmpty() && !shape.aliases().isEmpty()) {
      warn(
          "New nested objects of "
              + read.getClass().getName()
              + " lack the former names "
              + shape.aliases().keySet()
              + ", so earlier versions read no value there. Keep these names with @JsonProperty instead of @JsonAlias");
    }
    if (!outer.add(saved)) {
      return null;
    }
    try {
      for (BeanPropertyWriter property : shape.properties()) {
        Difference found =
            find(property.getMember().getValue(saved), property.getMember().getValue(read), outer);
        if (found != null) {
          return found.in(property.getName());
        }
      }
      return inHiddenFields(shape, saved, read);
    } finally {
      outer.remove(saved);
    }
  }

  /**
   * Compares values without properties. Values of a class without {@code equals} count as equal.
   */
  private boolean areEqual(Object saved, Object read) {
    if (saved instanceof URL) { // its equals resolves the host
      return saved.toString().equals(read.toString());
    }
    return Objects.deepEquals(saved, read)
        || (!saved.getClass().isArray() && !shape(saved).hasEquals());
  }

  /**
   * Such a field may be a cache, so it is a difference only if the class's {@code equals} says so.
   */
  private @Nullable Difference inHiddenFields(BeanShape shape, Object saved, Object read) {
    for (Field field : shape.hidden()) {
      if (!Objects.deepEquals(value(field, saved), value(field, read))) {
        String reason =
            "the field is not stored; give it a getter or a @JsonProperty without access, or mark it @JsonIgnore";
        if (shape.hasEquals() && !saved.equals(read)) {
          return new Difference(field.getName(), reason);
        }
        warn(field + ": " + reason);
      }
    }
    return null;
  }

  private static @Nullable Object value(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException closed) {
      throw new IllegalStateException(closed);
    }
  }

  /** Returns the properties that have an alias, in the classes that were compared so far. */
  Stream<String> renamedFrom(String alias) {
    return shapes.values().stream().flatMap(shape -> Stream.ofNullable(shape.aliases().get(alias)));
  }

  Set<String> typeProperties() {
    return shapes.values().stream()
        .flatMap(shape -> Stream.ofNullable(shape.typeProperty()))
        .collect(Collectors.toSet());
  }

  private BeanShape shape(Object value) {
    return shapes.computeIfAbsent(value.getClass(), type -> BeanShape.of(type, mapper));
  }

  void warn(String text) {
    if (warnings.add(text)) {
      LOG.warn(text);
    }
  }
}
