package io.defradb.objects.mapping;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Property;
import io.defradb.objects.spi.Row;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Converts the objects of one class to documents and back. Thread-safe. */
public final class ClassMapping<T> {
  private static final ClassValue<ClassMapping<?>> DEFAULTS =
      new ClassValue<>() {
        @Override
        protected ClassMapping<?> computeValue(Class<?> type) {
          return new ClassMapping<>(type, ExactMappers.DEFAULT);
        }
      };

  private final Class<T> type;
  private final ObjectMapper mapper;
  private final ObjectReader reader;
  private final ObjectWriter writer;
  private final String name;
  private final List<MappedField> fields;
  private final List<MappedField> ids;

  /** The names of the fields whose elements have no order. */
  private final List<String> sets;

  private final Map<String, FieldKind> kinds = new LinkedHashMap<>();

  private ClassMapping(Class<T> type, ObjectMapper mapper) {
    this(type, mapper, ClassReader.name(type), ClassReader.fields(type, mapper));
  }

  private ClassMapping(Class<T> type, ObjectMapper mapper, String name, List<MappedField> fields) {
    this.type = type;
    this.mapper = mapper;
    this.name = name;
    this.fields = fields;
    this.ids = fields.stream().filter(MappedField::isId).toList();
    this.sets =
        fields.stream()
            .filter(field -> field.valueClass() == Set.class || field.valueClass() == HashSet.class)
            .map(MappedField::name)
            .toList();
    this.reader = mapper.readerFor(type);
    this.writer = mapper.writer();
    fields.forEach(field -> kinds.put(field.name(), field.kind()));
  }

  /** Returns the mapping by Jackson's default rules. Throws INVALID_SCHEMA. */
  @SuppressWarnings("unchecked") // the cache has each mapping under its own class
  public static <T> ClassMapping<T> of(Class<T> type) {
    return (ClassMapping<T>) DEFAULTS.get(type);
  }

  /** Returns the mapping by the rules of an application's mapper. Throws INVALID_SCHEMA. */
  public static <T> ClassMapping<T> of(Class<T> type, ObjectMapper mapper) {
    return new ClassMapping<>(type, ExactMappers.copyOf(mapper));
  }

  /** Returns this mapping for a stored type, which decides which fields are decimal. */
  public ClassMapping<T> withDecimals(Set<String> decimals) {
    return decimals.isEmpty()
        ? this
        : new ClassMapping<>(
            type,
            mapper,
            name,
            fields.stream().map(it -> decimals.contains(it.name()) ? it.asDecimal() : it).toList());
  }

  /** Returns the name of the collection. */
  public String name() {
    return name;
  }

  public List<MappedField> fields() {
    return fields;
  }

  /** Returns the fields of the ID; none if the class has no ID. */
  public List<MappedField> ids() {
    return ids;
  }

  public Map<String, FieldKind> kinds() {
    return Collections.unmodifiableMap(kinds);
  }

  /** Returns the field of a property. Throws INVALID_ARGUMENT if it is not stored. */
  public MappedField field(Property<T, ?> property) {
    return new FieldFinder(type, fields).find(property);
  }

  /**
   * Returns the field with a name or a dotted path. Throws INVALID_ARGUMENT if it is not stored.
   */
  public MappedField field(String path) {
    return new FieldFinder(type, fields).find(path);
  }

  /** Returns the values of all fields. Throws INVALID_VALUE if one cannot be stored exactly. */
  public Map<String, Value> encode(T object) {
    Map<String, Value> values = new HashMap<>();
    try (var buffer = new TokenBuffer(mapper, false)) {
      writer.writeValue(buffer, Objects.requireNonNull(object, "the object is null"));
      JsonParser tokens = buffer.asParserOnFirstToken();
      while (tokens.nextValue() != JsonToken.END_OBJECT) {
        String field = tokens.currentName();
        FieldKind kind = kinds.get(field);
        if (kind == null) {
          throw new DefraException(
              ErrorCode.INVALID_VALUE,
              "the object has a property that the collection's class does not declare; use a nested object or a map",
              "Class",
              type.getName(),
              "Field",
              field);
        }
        values.put(field, ValueConverter.EXACT.field(field, kind, Tokens.read(tokens, kind)));
      }
    } catch (IOException invalid) {
      throw failure("an object cannot be written", invalid).with("Class", type.getName());
    }
    kinds.keySet().forEach(field -> values.putIfAbsent(field, Value.NULL));
    sets.forEach(field -> values.computeIfPresent(field, (name, value) -> sorted(value)));
    return values;
  }

  /** Gives equal sets equal values, so that saving an unchanged set is no change. */
  private static Value sorted(Value set) {
    return set instanceof Value.Items items
        ? new Value.Items(
            items.values().stream().sorted(Comparator.comparing(Value::toString)).toList())
        : set;
  }

  /** Creates the object of a document. Throws INVALID_VALUE if a value does not fit the class. */
  public T decode(Row row) {
    return read(reader, fields, row);
  }

  /** Gives an object the ID among its new values. Returns a copy if the ID cannot be set. */
  public T withId(T object, Map<String, Value> values) {
    var row = new Row("", values);
    return ClassReader.hasSettableId(type, mapper)
        ? read(reader.withValueToUpdate(object), ids, row)
        : decode(row);
  }

  private T read(ObjectReader target, List<MappedField> written, Row row) {
    try (var tokens = new TokenBuffer(mapper, false)) {
      tokens.writeStartObject();
      for (MappedField field : written) {
        field.write(tokens, row.values().getOrDefault(field.name(), Value.NULL));
      }
      tokens.writeEndObject();
      return target.readValue(tokens.asParser());
    } catch (IOException | IllegalArgumentException invalid) {
      throw failure("a document does not fit its class", invalid)
          .with("Collection", name)
          .with("DocID", row.docId());
    }
  }

  static DefraException failure(String text, Exception cause) {
    return new DefraException(
        ErrorCode.INVALID_VALUE, text, Map.of("Reason", String.valueOf(cause.getMessage())), cause);
  }
}
