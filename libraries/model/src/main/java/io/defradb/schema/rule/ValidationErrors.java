package io.defradb.schema.rule;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the errors found while validating collection schemas, so that they are reported together
 * in one exception. It reports up to {@value #REPORTED_MAX}, in the order found.
 */
final class ValidationErrors {
  private static final int REPORTED_MAX = 100;

  private final List<DefraException> found = new ArrayList<>();

  void add(String text) {
    add(new DefraException(ErrorCode.INVALID_SCHEMA, text));
  }

  void add(String text, String key, Object value) {
    add(new DefraException(ErrorCode.INVALID_SCHEMA, text, key, value));
  }

  void add(String text, String key, Object value, String key2, Object value2) {
    add(new DefraException(ErrorCode.INVALID_SCHEMA, text, key, value, key2, value2));
  }

  void add(
      String text,
      String key,
      Object value,
      String key2,
      Object value2,
      String key3,
      Object value3) {
    var context = new LinkedHashMap<String, Object>();
    context.put(key, value);
    context.put(key2, value2);
    context.put(key3, value3);
    add(new DefraException(ErrorCode.INVALID_SCHEMA, text, context, null));
  }

  void add(DefraException fault) {
    found.add(fault);
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  /** Removes each of the other errors once. */
  void subtract(ValidationErrors others) {
    Map<String, Integer> counts = new HashMap<>();
    others.found.forEach(error -> counts.merge(error.getMessage(), 1, Integer::sum));
    found.removeIf(error -> counts.merge(error.getMessage(), -1, Integer::sum) >= 0);
  }

  /** Throws the collected errors, if any: a single one unchanged, several with one line each. */
  void throwAny() {
    if (found.size() == 1) {
      throw found.getFirst();
    }
    if (!found.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          String.join(
              "\n", found.stream().limit(REPORTED_MAX).map(DefraException::getMessage).toList()));
    }
  }
}
