package io.defradb.document;

import org.jspecify.annotations.Nullable;

/**
 * Looks up the data type of a collection's field by the field's name.
 *
 * <p>Implementations may throw a {@link io.defradb.error.DefraException} for a field that exists
 * but cannot be written; users see its text.
 */
@FunctionalInterface
public interface FieldKinds {
  /** Returns the kind of the field's values; null if there is no such field. */
  @Nullable FieldKind kindOf(String fieldName);
}
