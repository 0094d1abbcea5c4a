package io.defradb.spring;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.api.PublicApi;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets controllers of Spring Boot 4 return the client's results. They are trees of Jackson 2, which
 * Jackson 3 would write as beans, without their content.
 */
@AutoConfiguration
@ConditionalOnClass(JacksonModule.class)
@PublicApi
public final class Boot4JsonAutoConfiguration {
  Boot4JsonAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(name = "defradbJacksonModule")
  JacksonModule defradbJacksonModule() {
    return new SimpleModule("defradb").addSerializer(JsonNode.class, new TreeSerializer());
  }

  private static final class TreeSerializer extends ValueSerializer<JsonNode> {
    @Override
    public void serialize(JsonNode tree, JsonGenerator json, SerializationContext context) {
      json.writeRawValue(tree.isMissingNode() ? "null" : tree.toString());
    }
  }
}
