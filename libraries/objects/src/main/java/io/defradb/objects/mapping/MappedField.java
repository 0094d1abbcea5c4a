package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.objects.Counter;
import io.defradb.objects.GeneratedId;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A property of a class, and the field that stores it. Thread-safe. */
public final class MappedField {
  private final ObjectMapper mapper;
  private final BeanPropertyWriter property;
  private final FieldKind kind;
  private final JavaType type;
  private final boolean isCustomized;
  private final boolean hasFallbackConstant;

  /** The property whose object has this property; {@code null} in the collection's own class. */
  private final @Nullable MappedField outer;

  MappedField(ObjectMapper mapper, BeanPropertyWriter property, FieldKind kind) {
    this(mapper, property, kind, null);
  }

  private MappedField(
      ObjectMapper mapper,
      BeanPropertyWriter property,
      FieldKind kind,
      @Nullable MappedField outer) {
    this.outer = outer;
    this.mapper = mapper;
    this.property = property;
    this.kind = kind;
    this.type = PropertyKinds.valueType(property);
    this.isCustomized =
        PropertyKinds.isCustomized(property)
            || property.isUnwrapping()
            || property.getTypeSerializer() != null
            || outer != null && (outer.isCustomized || outer.property.getType().isReferenceType());
    this.hasFallbackConstant = readsUnknownConstant();
  }

  /** Returns this property for a field that is declared decimal. */
  MappedField asDecimal() {
    return new MappedField(mapper, property, FieldKind.DECIMAL, outer);
  }

  /** Returns whether a new field for this property is declared decimal. */
  boolean needsDecimal() {
    return kind == FieldKind.DECIMAL
        || kind == FieldKind.STRING && valueClass() == BigDecimal.class && !isCustomized && !isId();
  }

  public String name() {
    return property.getName();
  }

  /** Returns whether the property belongs to a nested object, which is stored as JSON. */
  public boolean isNested() {
    return outer != null;
  }

  /** Returns the GraphQL filter that applies a condition to this field. */
  public Map<String, ?> filter(Map<String, ?> condition) {
    Map<String, ?> filter = Map.of(name(), condition);
    return outer == null ? filter : outer.filter(filter);
  }

  /** Returns the value of this property, given an object of the collection. */
  public @Nullable Object valueIn(Object object) {
    Object owner = outer == null ? object : outer.valueIn(object);
    Object value = owner == null ? null : property.getMember().getValue(owner);
    return value instanceof Optional<?> optional ? optional.orElse(null) : value;
  }

  List<MappedField> nestedFields() {
    List<MappedField> nested = new ArrayList<>();
    try {
      SerializerProvider provider = mapper.getSerializerProviderInstance();
      Iterator<PropertyWriter> properties =
          provider.findValueSerializer(type, property).properties();
      while (properties.hasNext()) {
        var inner = (BeanPropertyWriter) properties.next();
        nested.add(new MappedField(mapper, inner, PropertyKinds.of(inner, provider), this));
      }
    } catch (JsonMappingException invalid) {
      throw ClassMapping.failure("a nested class cannot be mapped", invalid).with("Field", name());
    }
    return nested;
  }

  public FieldKind kind() {
    return kind;
  }

  /**
   * Returns the class of the values; the wrapper for a primitive, and the content for an {@code
   * Optional}.
   */
  public Class<?> valueClass() {
    return type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
  }

  /** Returns the class of the elements of a list or set. */
  public Class<?> elementClass() {
    return type.getContentType().getRawClass();
  }

  /** Returns the value that objects have while the field is unset. */
  public @Nullable Object unsetValue() {
    return type.isPrimitive() ? ClassUtil.defaultValue(type.getRawClass()) : null;
  }

  /** Returns whether annotations change how the values are written. */
  public boolean isCustomized() {
    return isCustomized;
  }

  public boolean isCounter() {
    return outer == null && property.getAnnotation(Counter.class) != null;
  }

  public @Nullable Indexed index() {
    return property.getAnnotation(Indexed.class);
  }

  public boolean isId() {
    return property.getAnnotation(Id.class) != null;
  }

  /** Returns whether a method of the class returns this property. */
  boolean hasAccessor(String method) {
    String member = property.getMember().getName();
    return method.equals(member)
        || method.equalsIgnoreCase("get" + member)
        || method.equalsIgnoreCase("is" + member);
  }

  /** Returns whether the ID is a number that is generated on request. */
  public boolean isGenerated() {
    return property.getAnnotation(GeneratedId.class) != null;
  }

  <A extends Annotation> @Nullable A annotation(Class<A> annotation) {
    return property.getAnnotation(annotation);
  }

  Class<?> typeArgument() {
    return type.containedTypeOrUnknown(0).getRawClass();
  }

  boolean isOptional() {
    return property.getType().isReferenceType();
  }

  /**
   * Returns whether objects can have a value that is stored otherwise: a default or a former name
   * in a nested object, or an enum constant that stands for others.
   */
  public boolean isReinterpreted() {
    return hasRenamedConstants()
        || hasFallbackConstant
        || (outer != null
            && (!outer.valueClass().isRecord()
                || property.getAnnotation(JsonAlias.class) != null
                || outer.isReinterpreted()));
  }

  /** Returns whether the values are constants of an enum that declares other names for them. */
  boolean hasRenamedConstants() {
    return singleClass().isEnum()
        && Stream.of(singleClass().getFields())
            .anyMatch(it ->
                it.isAnnotationPresent(JsonAlias.class)
                    || it.isAnnotationPresent(JsonEnumDefaultValue.class));
  }

  /** Returns whether Jackson can read an unknown name of an enum, by any of its means. */
  private boolean readsUnknownConstant() {
    if (!singleClass().isEnum()) {
      return false;
    }
    JsonFormat format = property.getAnnotation(JsonFormat.class);
    if ((format != null && format.with().length > 0)
        || property.getAnnotation(JsonDeserialize.class) != null
        || mapper.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
        || Stream.of(singleClass().getDeclaredMethods())
            .anyMatch(it -> it.isAnnotationPresent(JsonCreator.class))) {
      return true;
    }
    try {
      mapper.readValue("\"an unknown constant\"", singleClass());
      return true;
    } catch (IOException | IllegalArgumentException rejected) {
      return false;
    }
  }

  /** Returns whether the property can contain, at any depth, a value of one of some classes. */
  boolean canContain(Set<Class<?>> classes) {
    return canContain(type, classes, new HashSet<>());
  }

  private boolean canContain(JavaType part, Set<Class<?>> classes, Set<JavaType> visited) {
    if (part.getContentType() != null) {
      return visited.add(part) && canContain(part.getContentType(), classes, visited);
    }
    if (part.isPrimitive() || part.isEnumType() || ClassUtil.isJDKClass(part.getRawClass())) {
      return classes.contains(part.getRawClass());
    }
    BeanDescription bean = mapper.getSerializationConfig().introspect(part);
    return bean.getClassAnnotations().has(JsonTypeInfo.class)
        || (visited.add(part)
            && bean.findProperties().stream()
                .anyMatch(it -> canContain(it.getPrimaryType(), classes, visited)));
  }

  private Class<?> singleClass() {
    return type.isContainerType() ? elementClass() : valueClass();
  }

  /** Returns the property of the collection's own class that contains this property, or is it. */
  public MappedField outermost() {
    return outer == null ? this : outer.outermost();
  }

  /** Returns whether a stored null must be passed to Jackson although the class has no default. */
  boolean needsNull() {
    return isOptional() || property.isRequired() || type.hasRawClass(JsonNode.class);
  }

  /** Converts a stored part of an ID; null if it does not fit. */
  public @Nullable Object decode(Value value) {
    try (var tokens = new TokenBuffer(mapper, false)) {
      Tokens.write(tokens, kind, value);
      return mapper.readValue(tokens.asParser(), type);
    } catch (IOException unfit) {
      return null;
    }
  }

  /** Writes the field for Jackson to read. If Jackson omits nulls, a null is omitted here, too. */
  void write(JsonGenerator tokens, Value value) throws IOException {
    if (value.isNull() && property.willSuppressNulls()) {
      return;
    }
    tokens.writeFieldName(name());
    if (value instanceof Value.Text text
        && kind == FieldKind.DATE_TIME
        && type.hasRawClass(Instant.class)
        && property.getAnnotation(JsonDeserialize.class) == null) {
      tokens.writeEmbeddedObject(DateTimes.instant(text.value())); // faster than Jackson's parser
    } else {
      Tokens.write(tokens, kind, value);
    }
  }

  /** Converts an ID or an operand. For a list field, it is an element. */
  public Value encode(Object value) {
    FieldKind scalar = Objects.requireNonNullElse(kind.element(), kind);
    try (var tokens = new TokenBuffer(mapper, false)) {
      SerializerProvider provider = mapper.getSerializerProviderInstance();
      JsonSerializer<Object> serializer =
          property.hasSerializer() && property.getType().isTypeOrSuperTypeOf(value.getClass())
              ? property.getSerializer()
              : provider.findValueSerializer(value.getClass(), property);
      serializer.serialize(value, tokens, provider);
      return ValueConverter.EXACT.field(
          name(), scalar, Tokens.read(tokens.asParserOnFirstToken(), scalar));
    } catch (IOException invalid) {
      throw ClassMapping.failure("a value cannot be written", invalid).with("Field", name());
    }
  }
}
