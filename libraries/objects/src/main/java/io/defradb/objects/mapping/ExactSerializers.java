package io.defradb.objects.mapping;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.impl.FailingSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the serializers whose output would be read back as another value. Decimals and long
 * integers are normally stored as strings. A property such as {@code Map<String, Object>} would
 * return those strings, so its numbers are written as numbers, which the database stores exactly or
 * rejects.
 */
final class ExactSerializers extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;
  private static final Set<Class<?>> LONG_NUMBERS =
      Set.of(long.class, Long.class, BigInteger.class, BigDecimal.class);

  @Override
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription bean, JsonSerializer<?> standard) {
    Class<?> type = bean.getBeanClass();
    if (standard instanceof DateSerializer && type.getName().equals("java.sql.Timestamp")) {
      return new FailingSerializer("a Timestamp would lose its nanoseconds; use an Instant");
    }
    return LONG_NUMBERS.contains(type) || JsonNode.class.isAssignableFrom(type)
        ? new UntypedNumbers(standard)
        : standard;
  }

  private static final class UntypedNumbers extends JsonSerializer<Object>
      implements ContextualSerializer {
    private final JsonSerializer<Object> standard;

    @SuppressWarnings("unchecked") // it gets only values of the class that it was created for
    UntypedNumbers(JsonSerializer<?> standard) {
      this.standard = (JsonSerializer<Object>) standard;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      JsonSerializer<?> typed = provider.handleSecondaryContextualization(standard, property);
      return property != null && isUntyped(property.getType()) ? new UntypedNumbers(typed) : typed;
    }

    private static boolean isUntyped(JavaType type) {
      return type.getContentType() != null
          ? isUntyped(type.getContentType())
          : type.isTypeOrSuperTypeOf(Number.class) || type.isTypeOrSubTypeOf(JsonNode.class);
    }

    @Override
    public void serialize(Object value, JsonGenerator tokens, SerializerProvider provider)
        throws IOException {
      if (value instanceof JsonNode tree) {
        try (JsonParser parts = tree.traverse()) {
          while (parts.nextToken() != null) {
            if (parts.hasToken(JsonToken.VALUE_NUMBER_INT)) {
              tokens.writeNumber(parts.getDecimalValue());
            } else {
              tokens.copyCurrentEvent(parts);
            }
          }
        }
      } else {
        tokens.writeNumber(new BigDecimal(value.toString()));
      }
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator tokens, SerializerProvider provider, TypeSerializer types)
        throws IOException {
      standard.serializeWithType(value, tokens, provider, types);
    }
  }
}
