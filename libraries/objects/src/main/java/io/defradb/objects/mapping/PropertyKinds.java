package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonBooleanFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonIntegerFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonNumberFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonStringFormatVisitor;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import io.defradb.document.FieldKind;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the kind of field for a property, by the JSON that Jackson writes for it. */
final class PropertyKinds {
  private static final Set<Class<?>> INSTANTS =
      Set.of(Instant.class, OffsetDateTime.class, Date.class);

  private PropertyKinds() {}

  static FieldKind of(BeanPropertyWriter property, SerializerProvider provider)
      throws JsonMappingException {
    JavaType type = valueType(property);
    if (property.getTypeSerializer() != null) {
      return FieldKind.JSON;
    }
    if (property.getAnnotation(JsonSerialize.class) != null) {
      return property.hasSerializer()
          ? scalar(property.getSerializer(), type, provider)
          : FieldKind.JSON;
    }
    if (type.hasRawClass(byte[].class)) {
      return FieldKind.BLOB;
    }
    if (INSTANTS.contains(type.getRawClass()) && !isCustomized(property)) {
      return FieldKind.DATE_TIME;
    }
    if (type.isCollectionLikeType() || type.isArrayType() && !type.hasRawClass(char[].class)) {
      FieldKind element = scalar(type.getContentType(), property, provider);
      return Objects.requireNonNullElse(FieldKind.bySdl("[" + element.sdl() + "]"), FieldKind.JSON);
    }
    return scalar(type, property, provider);
  }

  /** Returns the type of a property, or that of its content if it is an {@code Optional}. */
  static JavaType valueType(BeanPropertyWriter property) {
    JavaType type = property.getType();
    return type.hasRawClass(Optional.class) ? type.getReferencedType() : type;
  }

  /** Returns whether annotations change how the property is written. */
  static boolean isCustomized(BeanPropertyWriter property) {
    return property.getAnnotation(JsonSerialize.class) != null
        || property.getAnnotation(JsonFormat.class) != null;
  }

  private static FieldKind scalar(
      JavaType type, BeanPropertyWriter property, SerializerProvider provider)
      throws JsonMappingException {
    if (type.hasRawClass(Number.class) || provider.findTypeSerializer(type) != null) {
      return FieldKind.JSON;
    }
    AnnotatedMember json =
        type.isEnumType() ? provider.getConfig().introspect(type).findJsonValueAccessor() : null;
    if (json != null) { // Jackson describes every enum as a string
      return scalar(json.getType(), property, provider);
    }
    return scalar(provider.findValueSerializer(type, property), type, provider);
  }

  private static FieldKind scalar(
      JsonSerializer<?> serializer, JavaType type, SerializerProvider provider)
      throws JsonMappingException {
    var visitor = new KindVisitor(provider);
    serializer.acceptJsonFormatVisitor(visitor, type);
    return visitor.kind;
  }

  private static final class KindVisitor extends JsonFormatVisitorWrapper.Base {
    private FieldKind kind = FieldKind.JSON;

    KindVisitor(SerializerProvider provider) {
      super(provider);
    }

    @Override
    public @Nullable JsonStringFormatVisitor expectStringFormat(JavaType type) {
      kind = FieldKind.STRING;
      return null;
    }

    @Override
    public @Nullable JsonIntegerFormatVisitor expectIntegerFormat(JavaType type) {
      kind = FieldKind.INT;
      return null;
    }

    @Override
    public @Nullable JsonBooleanFormatVisitor expectBooleanFormat(JavaType type) {
      kind = FieldKind.BOOLEAN;
      return null;
    }

    @Override
    public @Nullable JsonNumberFormatVisitor expectNumberFormat(JavaType type) {
      kind =
          type.hasRawClass(float.class) || type.hasRawClass(Float.class)
              ? FieldKind.FLOAT32
              : FieldKind.FLOAT64;
      return null;
    }
  }
}
