package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The location in a JSON tree that a JSON Pointer (RFC 6901) refers to, where a JSON Patch
 * operation adds, replaces or removes a value. It is a container and a key, which may be missing in
 * it.
 */
record JsonPointerTarget(JsonNode container, String key) {
  private static final Pattern INDEX = Pattern.compile("[+-]?[0-9]{1,9}");

  /** Resolves a pointer; returns null if the container is missing. */
  static @Nullable JsonPointerTarget find(JsonNode document, String pointer) {
    if (pointer.isEmpty()) {
      return new JsonPointerTarget(document, "");
    }
    String[] parts = pointer.split("/", -1);
    if (parts.length < 2) {
      return null;
    }
    JsonNode container = document;
    for (int i = 1; i < parts.length - 1; i++) {
      JsonNode next = new JsonPointerTarget(container, decode(parts[i])).get();
      if (next == null || !next.isContainerNode()) {
        return null;
      }
      container = next;
    }
    return new JsonPointerTarget(container, decode(parts[parts.length - 1]));
  }

  private static String decode(String part) {
    return part.replace("~1", "/").replace("~0", "~");
  }

  /**
   * Returns the value, or null if it is missing. The empty key of an object refers to the object
   * itself.
   */
  @Nullable JsonNode get() {
    if (container instanceof ArrayNode array) {
      int index = index(array.size());
      return index >= 0 && index < array.size() ? array.get(index) : null;
    }
    return key.isEmpty() ? container : container.get(key);
  }

  boolean isInList() {
    return container.isArray();
  }

  /** Returns the error message for a missing value. */
  String absence() {
    if (!isInList()) {
      return "unable to get nonexistent key: " + key + ": missing value";
    }
    return INDEX.matcher(key).matches()
        ? "Unable to access invalid index: " + key + ": invalid index referenced"
        : notAnIndex();
  }

  private String notAnIndex() {
    return "strconv.Atoi: parsing \"" + key + "\": invalid syntax";
  }

  /** Replaces the existing value. */
  void set(JsonNode value) {
    if (container instanceof ArrayNode array) {
      array.set(index(array.size()), value);
    } else {
      ((ObjectNode) container).set(key, value);
    }
  }

  void add(JsonNode value) {
    if (!(container instanceof ArrayNode array)) {
      ((ObjectNode) container).set(key, value);
    } else if (key.equals("-")) {
      array.add(value);
    } else if (!INDEX.matcher(key).matches()) {
      throw JsonPatch.fault("value was not a proper array index: '" + key + "': " + notAnIndex());
    } else {
      int index = index(array.size() + 1);
      if (index < 0 || index > array.size()) {
        throw JsonPatch.fault(absence());
      }
      array.insert(index, value);
    }
  }

  void remove() {
    if (container instanceof ArrayNode array) {
      int index = index(array.size());
      if (index < 0 || index >= array.size()) {
        throw JsonPatch.fault(absence());
      }
      array.remove(index);
    } else if (((ObjectNode) container).remove(key) == null) {
      throw JsonPatch.fault("unable to remove nonexistent key: " + key + ": missing value");
    }
  }

  /**
   * Returns the array index; a negative one counts from {@code end}. A negative result is invalid.
   */
  private int index(int end) {
    if (!INDEX.matcher(key).matches()) {
      return -1;
    }
    int index = Integer.parseInt(key);
    return index < 0 ? index + end : index;
  }
}
