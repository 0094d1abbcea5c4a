package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the property that identifies an object. Objects with equal IDs are the same document on
 * every node. Several properties form a composite ID. A null UUID or string is generated when the
 * object is saved.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
@PublicApi
public @interface Id {}
