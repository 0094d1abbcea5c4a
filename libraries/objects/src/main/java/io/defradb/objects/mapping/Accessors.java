package io.defradb.objects.mapping;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Property;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;

/** Finds the method that a method reference names. */
final class Accessors {
  private Accessors() {}

  static String name(Property<?, ?> reference) {
    try {
      Method replacement = reference.getClass().getDeclaredMethod("writeReplace");
      replacement.setAccessible(true);
      return ((SerializedLambda) replacement.invoke(reference)).getImplMethodName();
    } catch (InaccessibleObjectException closed) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a method reference cannot be read; add `opens "
              + reference.getClass().getPackageName()
              + ";` to module-info.java",
          closed);
    } catch (ReflectiveOperationException other) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a property must be a method reference, or come from Property.named",
          other);
    }
  }
}
