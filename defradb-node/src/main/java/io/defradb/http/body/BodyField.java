package io.defradb.http.body;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.annotation.Annotation;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record component as a field of a JSON object. */
record BodyField(RecordComponent component) {
  /** Returns the fields of a record, including those of its unwrapped components. */
  static List<BodyField> of(Class<?> record) {
    return Stream.of(record.getRecordComponents())
        .map(BodyField::new)
        .flatMap(field ->
            field.has(JsonUnwrapped.class)
                ? of(field.component.getType()).stream()
                : Stream.of(field))
        .toList();
  }

  /** Returns the JSON name of a component that has no explicit one. */
  static String defaultName(String component) {
    return component.matches("is[A-Z].*") ? uncapitalize(component.substring(2)) : component;
  }

  static String uncapitalize(String name) {
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  /** Returns the class of a type, without its type arguments. */
  static Class<?> classOf(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  /** Returns the type of the elements of a collection, or of the values of a map. */
  static Type contentOf(Type container) {
    return List.of(((ParameterizedType) container).getActualTypeArguments()).getLast();
  }

  String name() {
    JsonProperty explicit = annotation(JsonProperty.class);
    return explicit == null ? defaultName(component.getName()) : explicit.value();
  }

  Type type() {
    return component.getGenericType();
  }

  boolean isNullable() {
    return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
  }

  boolean has(Class<? extends Annotation> kind) {
    return annotation(kind) != null;
  }

  /** Finds an annotation. The compiler moves Jackson's from the component to its accessor. */
  <A extends Annotation> @Nullable A annotation(Class<A> kind) {
    A own = component.getAnnotation(kind);
    return own == null ? component.getAccessor().getAnnotation(kind) : own;
  }
}
