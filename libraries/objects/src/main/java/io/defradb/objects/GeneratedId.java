package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the only {@link Id} of a class, a {@code long} or {@code Long}, as generated. An object
 * that is saved with 0 or null gets a random positive ID, so that offline devices need not agree on
 * a sequence.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
@PublicApi
public @interface GeneratedId {}
