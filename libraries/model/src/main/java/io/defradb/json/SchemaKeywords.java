package io.defradb.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Adds keywords to the JSON Schema of a field, for rules that its Java type cannot express. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface SchemaKeywords {
  /** Returns the keywords as a JSON object. */
  String value();
}
