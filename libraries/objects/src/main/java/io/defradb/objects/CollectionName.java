package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the collection of a class. The default is the simple name of the class. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@PublicApi
public @interface CollectionName {
  /** The name of the collection and its type. */
  String value();
}
