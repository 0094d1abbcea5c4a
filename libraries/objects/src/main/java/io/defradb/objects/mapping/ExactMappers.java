package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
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
                new SimpleModule().setSerializerModifier(new ExactSerializers()))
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
                DeserializationFeature.UNWRAP_ROOT_VALUE);
    for (Class<?> number : List.of(BigDecimal.class, BigInteger.class)) {
      mapper.configOverride(number).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
    }
    return mapper;
  }
}
