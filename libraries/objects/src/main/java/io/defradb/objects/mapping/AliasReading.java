package io.defradb.objects.mapping;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads a renamed property from its former name if an object has both names. An earlier version of
 * the class has then written last, because a later version keeps the name that it finds.
 */
final class AliasReading extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1L;

  /** Returns the property of each {@code JsonAlias} of a class. */
  static Map<String, String> aliases(DeserializationConfig config, BeanDescription bean) {
    Map<String, String> aliases = new TreeMap<>();
    for (BeanPropertyDefinition property : bean.findProperties()) {
      var names =
          property.couldDeserialize()
              ? config.getAnnotationIntrospector().findPropertyAliases(property.getPrimaryMember())
              : null;
      if (names != null) {
        names.forEach(name -> aliases.put(name.getSimpleName(), property.getName()));
      }
    }
    bean.findProperties().forEach(property -> aliases.remove(property.getName()));
    return aliases;
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> standard) {
    Map<String, String> aliases =
        standard instanceof BeanDeserializerBase ? aliases(config, bean) : Map.of();
    return aliases.isEmpty() ? standard : new OneName(standard, aliases);
  }

  private static final class OneName extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final transient Map<String, String> aliases;

    OneName(JsonDeserializer<?> standard, Map<String, String> aliases) {
      super(standard);
      this.aliases = aliases;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
      return new OneName(standard, aliases);
    }

    @Override
    public Object deserialize(JsonParser tokens, DeserializationContext context)
        throws IOException {
      if (!tokens.isExpectedStartObjectToken() && !tokens.hasToken(JsonToken.FIELD_NAME)) {
        return super.deserialize(tokens, context);
      }
      Map<String, TokenBuffer> values = new LinkedHashMap<>();
      for (String name =
              tokens.isExpectedStartObjectToken() ? tokens.nextFieldName() : tokens.currentName();
          name != null;
          name = tokens.nextFieldName()) {
        tokens.nextToken();
        TokenBuffer value = context.bufferForInputBuffering(tokens);
        copyValue(tokens, value);
        values.put(name, value);
      }
      aliases.forEach((alias, name) -> {
        if (values.containsKey(alias)) {
          values.put(name, values.remove(alias));
        }
      });
      try (TokenBuffer object = context.bufferForInputBuffering(tokens)) {
        object.writeStartObject();
        for (Map.Entry<String, TokenBuffer> value : values.entrySet()) {
          object.writeFieldName(value.getKey());
          copyValue(value.getValue().asParserOnFirstToken(), object);
        }
        object.writeEndObject();
        return super.deserialize(object.asParserOnFirstToken(), context);
      }
    }

    /** Passes a relation on as it is, because Jackson's copy would serialize it. */
    private static void copyValue(JsonParser from, TokenBuffer to) throws IOException {
      if (from.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)) {
        to.writeEmbeddedObject(from.getEmbeddedObject());
      } else {
        to.copyCurrentStructure(from);
      }
    }
  }
}
