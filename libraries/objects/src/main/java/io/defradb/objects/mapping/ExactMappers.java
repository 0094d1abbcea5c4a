package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/** Configures Jackson so that objects are read back as they were written. */
final class ExactMappers {
  static final ObjectMapper DEFAULT = copyOf(new ObjectMapper());

  private ExactMappers() {}

  static ObjectMapper copyOf(ObjectMapper base) {
    ObjectMapper mapper =
        base.copy()
            .registerModules(
                new Jdk8Module(),
                new JavaTimeModule(),
                new SimpleModule()
                    .setSerializerModifier(new ExactSerializers())
                    .setDeserializerModifier(new AliasReading())
                    .addSerializer(ToOne.class, NullSerializer.instance)
                    .addSerializer(ToMany.class, NullSerializer.instance)
                    .addDeserializer(ToOne.class, new Passed<>(ToOne.class))
                    .addDeserializer(ToMany.class, new Passed<>(ToMany.class)))
            .disable(
                SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS,
                SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE,
                SerializationFeature.WRAP_ROOT_VALUE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(
                DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                DeserializationFeature.ACCEPT_FLOAT_AS_INT,
                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.UNWRAP_ROOT_VALUE);
    for (Class<?> number : List.of(BigDecimal.class, BigInteger.class)) {
      mapper.configOverride(number).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
    }
    mapper.setDefaultPropertyInclusion(
        withEmptyValues(mapper.getSerializationConfig().getDefaultPropertyInclusion()));
    return mapper.setConfig(
        mapper
            .getSerializationConfig()
            .with(new Including(mapper.getSerializationConfig().getAnnotationIntrospector())));
  }

  /** An omitted empty string or list would be read as null. */
  private static JsonInclude.Value withEmptyValues(JsonInclude.Value rule) {
    return switch (rule.getValueInclusion()) {
      case NON_EMPTY, NON_DEFAULT ->
          JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS);
      default -> rule;
    };
  }

  private static final class Including extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1L;

    Including(AnnotationIntrospector standard) {
      super(standard, AnnotationIntrospector.nopInstance());
    }

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated member) {
      return withEmptyValues(super.findPropertyInclusion(member));
    }
  }

  /** Takes a relation that the collection has created. */
  private static final class Passed<T> extends JsonDeserializer<T> {
    private final Class<T> type;

    Passed(Class<T> type) {
      this.type = type;
    }

    @Override
    public T deserialize(JsonParser tokens, DeserializationContext context) throws IOException {
      return type.cast(tokens.getEmbeddedObject());
    }
  }
}
