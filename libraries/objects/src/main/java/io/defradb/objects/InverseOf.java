package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the {@link ToOne} property that fills a {@link ToMany}, if several lead to its class. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
@PublicApi
public @interface InverseOf {
  /** The field name of that property. */
  String value();
}
