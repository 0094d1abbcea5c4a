package io.defradb.objects.mapping;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Counter;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the properties of a class, and rejects a class whose objects could not be stored and read
 * back.
 */
final class ClassReader {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_]*");
  private static final Set<FieldKind> NUMBERS =
      Set.of(FieldKind.INT, FieldKind.FLOAT64, FieldKind.FLOAT32);

  private ClassReader() {}

  static String name(Class<?> type) {
    CollectionName given = type.getAnnotation(CollectionName.class);
    String name = given == null ? type.getSimpleName() : given.value();
    require(
        NAME.matcher(name).matches(),
        type,
        "the name " + name + " is not a GraphQL name; set another with @CollectionName");
    return name;
  }

  static List<MappedField> fields(Class<?> type, ObjectMapper mapper) {
    List<MappedField> fields = new ArrayList<>();
    try {
      SerializerProvider provider = mapper.getSerializerProviderInstance();
      Iterator<PropertyWriter> properties = provider.findValueSerializer(type, null).properties();
      while (properties.hasNext()) {
        var property = (BeanPropertyWriter) properties.next();
        require(
            !property.isUnwrapping(), type, "@JsonUnwrapped is supported in nested objects only");
        fields.add(
            checked(type, new MappedField(mapper, property, PropertyKinds.of(property, provider))));
      }
      require(
          !fields.isEmpty(), type, "it has no properties; use a record, or a bean with getters");
      require(
          provider.findTypeSerializer(mapper.constructType(type)) == null,
          type,
          "@JsonTypeInfo is supported in nested objects only");
      require(
          canCreate(type, mapper),
          type,
          "Jackson cannot create it; use a record, a constructor without parameters, or @JsonCreator");
    } catch (JsonMappingException | IllegalArgumentException invalid) {
      throw rejection(type, String.valueOf(invalid.getMessage()));
    }
    requireStoredId(type, mapper, fields);
    warnOfLooseAnnotations(type, mapper);
    require(
        fields.stream().noneMatch(MappedField::isGenerated)
            || fields.stream().filter(MappedField::isId).count() == 1,
        type,
        "a composite ID cannot have a @GeneratedId");
    return List.copyOf(fields);
  }

  /** Rejects an ID that Jackson does not write, because every save would then add a document. */
  private static void requireStoredId(
      Class<?> type, ObjectMapper mapper, List<MappedField> fields) {
    AnnotatedClass members =
        mapper.getSerializationConfig().introspect(mapper.constructType(type)).getClassInfo();
    boolean isStored = fields.stream().anyMatch(MappedField::isId);
    for (var group : List.of(members.fields(), members.memberMethods())) {
      for (AnnotatedMember member : group) {
        require(
            isStored || !member.hasAnnotation(Id.class),
            type,
            "the @Id "
                + member.getName()
                + " is not stored; give it a getter or @JsonProperty, and no @JsonIgnore");
      }
    }
  }

  private static void warnOfLooseAnnotations(Class<?> type, ObjectMapper mapper) {
    BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
    for (AnnotatedMember field : bean.getClassInfo().fields()) {
      if ((field.hasAnnotation(Counter.class) || field.hasAnnotation(Indexed.class))
          && bean.findProperties().stream()
              .noneMatch(it -> it.getInternalName().equals(field.getName()))) {
        Loggers.get("objects")
            .atWarn()
            .addKeyValue("Field", field.getFullName())
            .log(
                "@Counter or @Indexed has no effect, because no getter has this name. Move it to the getter");
      }
    }
  }

  private static MappedField checked(Class<?> type, MappedField field) {
    String name = field.name();
    if (field.isId() && field.hasRenamedConstants()) {
      Loggers.get("objects")
          .atWarn()
          .addKeyValue("Class", type.getName())
          .log(
              "An ID does not find the objects with a former name of its enum constant. Keep that name with @JsonProperty");
    }
    require(
        NAME.matcher(name).matches() && !name.equals(TypeText.GENERATION),
        type,
        "the name " + name + " is reserved or not a GraphQL name; set another with @JsonProperty");
    require(
        !field.isCounter() || NUMBERS.contains(field.kind()),
        type,
        "the counter " + name + " must be an int, a long, a float or a double");
    require(
        !field.isGenerated() || (field.isId() && field.valueClass() == Long.class),
        type,
        "the @GeneratedId " + name + " must be an @Id of the type long or Long");
    require(
        !MappedRelation.isRelation(field.valueClass())
            || (!field.isId()
                && !field.isOptional()
                && field.annotation(JsonAlias.class) == null
                && field.typeArgument() != Object.class),
        type,
        "the relation "
            + name
            + " needs a class as its type argument, and cannot be Optional, an @Id or have a @JsonAlias");
    return field;
  }

  private static boolean canCreate(Class<?> type, ObjectMapper mapper) throws JsonMappingException {
    var context =
        ((DefaultDeserializationContext) mapper.getDeserializationContext())
            .createDummyInstance(mapper.getDeserializationConfig());
    if (context.findRootValueDeserializer(mapper.constructType(type))
            instanceof ValueInstantiator.Gettable bean
        && bean.getValueInstantiator() != null) {
      ValueInstantiator creator = bean.getValueInstantiator();
      return creator.canCreateUsingDefault()
          || creator.canCreateFromObjectWith()
          || creator.canCreateUsingDelegate();
    }
    return !mapper.constructType(type).isAbstract();
  }

  /** Returns whether Jackson sets the properties of a class after it has created the object. */
  static boolean hasSettableId(Class<?> type, ObjectMapper mapper) {
    if (type.isRecord()) {
      return false;
    }
    BeanDescription bean = mapper.getDeserializationConfig().introspect(mapper.constructType(type));
    return bean.findDefaultConstructor() != null && bean.findPOJOBuilder() == null;
  }

  static void require(boolean condition, Class<?> type, String reason) {
    if (!condition) {
      throw rejection(type, reason);
    }
  }

  private static DefraException rejection(Class<?> type, String reason) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "a class cannot be stored",
        "Class",
        type.getName(),
        "Reason",
        reason);
  }
}
