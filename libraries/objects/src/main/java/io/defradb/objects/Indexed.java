package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Creates an index on a property. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
@PublicApi
public @interface Indexed {
  /**
   * Whether a second object with the same value is rejected. Each node checks its own writes only.
   */
  boolean unique() default false;
}
