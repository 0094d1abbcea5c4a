package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a class's objects, as Jackson sees it.
 *
 * @param isBean false if Jackson writes the objects by a serializer of their own
 * @param properties the written properties, except those that are only computed
 * @param hidden the fields that Jackson omits although no annotation or modifier says so
 */
record BeanShape(
    boolean isBean,
    boolean hasEquals,
    List<BeanPropertyWriter> properties,
    List<Field> hidden,
    Map<String, String> aliases,
    @Nullable String typeProperty) {
  static BeanShape of(Class<?> type, ObjectMapper mapper) {
    try {
      boolean hasEquals =
          type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
      JsonSerializer<?> serializer =
          mapper.getSerializerProviderInstance().findValueSerializer(type, null);
      if (!(serializer instanceof BeanSerializerBase)) {
        return new BeanShape(false, hasEquals, List.of(), List.of(), Map.of(), null);
      }
      BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
      Set<String> unread = unread(type, mapper);
      Set<String> stored = new HashSet<>();
      Set<String> declared = new HashSet<>(unread);
      for (BeanPropertyDefinition property : bean.findProperties()) {
        if (property.couldSerialize() || property.isExplicitlyIncluded()) {
          declared.add(property.getInternalName());
        }
        if (property.couldDeserialize() && !unread.contains(property.getName())) {
          stored.add(property.getName());
        }
      }
      List<BeanPropertyWriter> properties = new ArrayList<>();
      serializer
          .properties()
          .forEachRemaining(it -> {
            if (it instanceof BeanPropertyWriter writer && stored.contains(writer.getName())) {
              properties.add(writer);
            }
          });
      var types = mapper.getSerializerProviderInstance().findTypeSerializer(bean.getType());
      return new BeanShape(
          true,
          hasEquals,
          properties,
          hidden(bean, declared, mapper),
          AliasReading.aliases(
              mapper.getDeserializationConfig(),
              mapper.getDeserializationConfig().introspect(bean.getType())),
          types == null ? null : types.getPropertyName());
    } catch (JsonMappingException | NoSuchMethodException invalid) {
      throw ClassMapping.failure("a class cannot be mapped", invalid).with("Class", type.getName());
    }
  }

  /** Returns the properties that annotations exclude from reading. */
  private static Set<String> unread(Class<?> type, ObjectMapper mapper) {
    BeanDescription bean = mapper.getDeserializationConfig().introspect(mapper.constructType(type));
    var _ = bean.findProperties(); // collects the ignored names
    Set<String> names = new HashSet<>(bean.getIgnoredPropertyNames());
    var listed =
        mapper.getDeserializationConfig().getDefaultPropertyIgnorals(type, bean.getClassInfo());
    if (listed != null) {
      names.addAll(listed.getIgnored());
    }
    return names;
  }

  private static List<Field> hidden(
      BeanDescription bean, Set<String> declared, ObjectMapper mapper) {
    List<Field> hidden = new ArrayList<>();
    for (AnnotatedField member : bean.getClassInfo().fields()) {
      Field field = member.getAnnotated();
      boolean isAnnotated =
          mapper.getSerializationConfig().getAnnotationIntrospector().hasIgnoreMarker(member)
              || Arrays.stream(field.getAnnotations())
                  .anyMatch(it -> it.annotationType().getName().contains(".jackson."));
      JsonProperty named = member.getAnnotation(JsonProperty.class);
      boolean isOneWay =
          named != null
              && (named.access() == JsonProperty.Access.READ_ONLY
                  || named.access() == JsonProperty.Access.WRITE_ONLY);
      if ((isOneWay || (!declared.contains(field.getName()) && !isAnnotated))
          && !Modifier.isTransient(field.getModifiers())
          && field.trySetAccessible()) {
        hidden.add(field);
      }
    }
    return hidden;
  }
}
