package io.defradb.http.body;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonpCharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;

/**
 * Converts between JSON bodies and their records. The first conversion loads this class and creates
 * the mapper, which takes too long for the start of the node. Safe for use by many threads.
 */
public final class JsonRecords {
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              new JsonFactoryBuilder()
                  .characterEscapes(new HtmlEscapes())
                  .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                  .build())
          .visibility(PropertyAccessor.GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.FIELD, Visibility.ANY)
          .propertyNamingStrategy(new DefaultNames())
          .annotationIntrospector(new EmptyDefaults())
          .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_NULL, Include.ALWAYS))
          .defaultLocale(Locale.ROOT)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
          .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .addModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addSerializer(DocId.class, ToStringSerializer.instance)
                  .addSerializer(Cid.class, ToStringSerializer.instance))
          .build();

  private JsonRecords() {}

  /** Reads the record of a request, from an object that fits its {@link RecordShapes shape}. */
  public static <T extends Record> T read(JsonNode object, Class<T> record) {
    try {
      return MAPPER.treeToValue(object, record);
    } catch (JsonProcessingException mismatch) { // Its message has class names and given values.
      throw new DefraException(ErrorCode.INVALID_JSON, "the body has an invalid field", mismatch);
    }
  }

  /** Writes a record, or a list of records. */
  public static JsonWriter write(Object body) {
    try {
      byte[] json = MAPPER.writeValueAsString(body).getBytes(StandardCharsets.UTF_8);
      return new JsonWriter().raw(json, 0, json.length);
    } catch (JsonProcessingException unsupportedType) {
      throw new IllegalArgumentException(unsupportedType);
    }
  }

  /** Makes strings safe inside HTML and JavaScript, as {@link JsonWriter} does. */
  @SuppressWarnings("serial") // never serialized
  private static final class HtmlEscapes extends JsonpCharacterEscapes {
    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      "<>&".chars().forEach(character -> codes[character] = ESCAPE_STANDARD);
      return codes;
    }
  }

  @SuppressWarnings("serial") // never serialized
  private static final class DefaultNames extends PropertyNamingStrategies.NamingBase {
    @Override
    public String translate(String component) {
      return BodyField.defaultName(component);
    }
  }

  /** Gives an omitted field its empty value, unless its component is nullable. */
  @SuppressWarnings("serial") // never serialized
  private static final class EmptyDefaults extends JacksonAnnotationIntrospector {
    @Override
    public JsonSetter.Value findSetterInfo(Annotated member) {
      return member instanceof AnnotatedParameter parameter
              && !BodyField.of(parameter.getDeclaringClass()).get(parameter.getIndex()).isNullable()
          ? JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)
          : JsonSetter.Value.empty();
    }
  }
}
