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
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

  private final List<MappedRelation> relations;
  private final List<MappedRelation> links;
  private final AbsentValues absent;
  private final RoundTrip roundTrip;

  /** A stored value under one of the {@link AbsentValues#formerNames}. */
  public record Former(FieldKind kind, Value value) {}

  private ClassMapping(Class<T> type, ObjectMapper mapper) {
    this(type, mapper, ClassReader.name(type), ClassReader.fields(type, mapper), null);
  }

  /** Creates a mapping. With an {@code original}, only the kinds of its fields are replaced. */
  private ClassMapping(
      Class<T> type,
      ObjectMapper mapper,
      String name,
      List<MappedField> properties,
      @Nullable ClassMapping<T> original) {
    this.type = type;
    this.mapper = mapper;
    this.name = name;
    this.fields =
        properties.stream().filter(it -> !MappedRelation.isRelation(it.valueClass())).toList();
    this.relations =
        original != null
            ? original.relations
            : properties.stream()
                .filter(it -> MappedRelation.isRelation(it.valueClass()))
                .map(MappedRelation::new)
                .toList();
    this.links = relations.stream().filter(MappedRelation::isToOne).toList();
    this.absent = original != null ? original.absent : AbsentValues.of(type, mapper, fields);
    this.roundTrip = original != null ? original.roundTrip : new RoundTrip(mapper);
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
            fields.stream().map(it -> decimals.contains(it.name()) ? it.asDecimal() : it).toList(),
            this);
  }

  /**
   * Returns this mapping, and those of all classes that its relations lead to. Throws
   * INVALID_SCHEMA.
   */
  public List<ClassMapping<?>> withRelated() {
    List<ClassMapping<?>> all = new ArrayList<>(List.of(this));
    for (int i = 0; i < all.size(); i++) {
      ClassMapping<?> owner = all.get(i);
      for (MappedRelation relation : owner.relations) {
        ClassMapping<?> target =
            all.stream().filter(it -> it.type == relation.target()).findAny().orElse(null);
        if (target == null) {
          target =
              mapper.equals(ExactMappers.DEFAULT)
                  ? of(relation.target())
                  : new ClassMapping<>(relation.target(), mapper);
          all.add(target);
        }
        if (relation.isToOne()) {
          ClassReader.require(
              !target.ids.isEmpty(),
              owner.type,
              "the class of the relation " + relation.name() + " needs an @Id");
        } else {
          relation.inverse(owner, target);
        }
      }
    }
    return all;
  }

  public Class<T> type() {
    return type;
  }

  public List<MappedRelation> relations() {
    return relations;
  }

  /** Returns the relations that store a link. */
  public List<MappedRelation> links() {
    return links;
  }

  /** Returns the relation of a property; empty if it is none. */
  public Optional<MappedRelation> relation(Property<T, ?> property) {
    return relations.stream()
        .filter(it ->
            property instanceof Property.Named<?, ?> named
                ? named.field().equals(it.name())
                : !(property instanceof Property.Nested)
                    && it.property().hasAccessor(Accessors.name(property)))
        .findAny();
  }

  public AbsentValues absent() {
    return absent;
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
        if (kind == null && relations.stream().anyMatch(it -> it.name().equals(field))) {
          continue;
        }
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

  /** Throws INVALID_VALUE unless these values are read as the object. */
  public void requireReadBack(T object, Map<String, Value> values) {
    T copy;
    try {
      copy = decode(new Row("", values), relationsOf(object));
    } catch (DefraException unreadable) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the object could not be read back; give an interface or abstract class @JsonTypeInfo and"
              + " @JsonSubTypes, and other classes a constructor that Jackson can call",
          "Class",
          type.getName(),
          "Reason",
          String.valueOf(unreadable.context().get("Reason")));
    }
    RoundTrip.Difference difference = roundTrip.find(object, copy);
    if (difference != null) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the object cannot be stored faithfully, because " + difference.reason(),
          "Class",
          type.getName(),
          "Property",
          difference.path());
    }
  }

  /** Returns the nested properties with an alias, among the objects of {@link #requireReadBack}. */
  public Stream<String> renamedFrom(String alias) {
    return roundTrip.renamedFrom(alias);
  }

  /** Returns the properties that name subtypes, among the objects of {@link #requireReadBack}. */
  public Set<String> typeProperties() {
    return roundTrip.typeProperties();
  }

  /** Logs a warning about the class, unless it was logged before. */
  public void warnOnce(String text) {
    roundTrip.warn(text);
  }

  private Map<String, Optional<?>> relationsOf(T object) {
    Map<String, Optional<?>> values = new HashMap<>();
    relations.forEach(
        it -> values.put(it.name(), Optional.ofNullable(it.property().valueIn(object))));
    return values;
  }

  /** Creates the object of a document. Throws INVALID_VALUE if a value does not fit the class. */
  public T decode(Row row) {
    return decode(row, Map.of());
  }

  /**
   * Creates an object. A field that the row omits keeps the default of its class.
   *
   * @param others by name, each relation as an {@code Optional}, and {@link Former} values
   */
  public T decode(Row row, Map<String, ?> others) {
    return read(reader, fields, row, others);
  }

  /** Gives an object the ID among its new values. Returns a copy if the ID cannot be set. */
  public T withId(T object, Map<String, Value> values) {
    return withRelations(object, values, relationsOf(object));
  }

  /** Gives an object its ID like {@link #withId}, and these relations. */
  public T withRelations(T object, Map<String, Value> values, Map<String, ?> stored) {
    var row = new Row("", values);
    return ClassReader.hasSettableId(type, mapper)
        ? read(reader.withValueToUpdate(object), ids, row, stored)
        : decode(row, stored);
  }

  private T read(ObjectReader target, List<MappedField> written, Row row, Map<String, ?> others) {
    try (var tokens = new TokenBuffer(mapper, false)) {
      tokens.writeStartObject();
      for (Map.Entry<String, ?> other : others.entrySet()) {
        tokens.writeFieldName(other.getKey());
        if (other.getValue() instanceof Former former) {
          Tokens.write(tokens, former.kind, former.value);
        } else if (other.getValue() instanceof Optional<?> relation && relation.isPresent()) {
          tokens.writeEmbeddedObject(relation.get());
        } else {
          tokens.writeNull();
        }
      }
      for (MappedField field : written) {
        Value value = row.values().getOrDefault(field.name(), Value.NULL);
        if (value.isNull() && absent.presetCounters().contains(field.name())) {
          warnOnce(
              "The counter "
                  + name
                  + "."
                  + field.name()
                  + " is 0 in objects that lack it, and not its initial value");
          value = new Value.Int(0);
        }
        if (!value.isNull()
            || field.isId()
            || (absent.clearable().contains(field.name())
                ? row.values().containsKey(field.name())
                : field.needsNull())) {
          field.write(tokens, value);
        }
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
