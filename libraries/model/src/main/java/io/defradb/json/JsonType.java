package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The expected type of a value in JSON input, such as an HTTP request body or a backup file,
 * against which the input is validated. Examples are text, integer, list, map and object. Null fits
 * every type.
 */
public sealed interface JsonType {
  /** Returns whether a value has this type, regardless of its elements and members. */
  default boolean fits(JsonNode value) {
    return value.isObject();
  }

  /** Returns the type of all elements or members; null if it differs or is not checked. */
  default @Nullable JsonType parts() {
    return null;
  }

  /** Returns the type for plain error messages. */
  default String description() {
    return "object";
  }

  /** A type without a name or parts. */
  enum Simple implements JsonType {
    /** Any value whose numbers fit a double. */
    ANY,
    /** Any value; its content is not checked. */
    RAW,
    TEXT,
    FLAG,
    /** A number that fits a double. */
    NUMBER,
    /** A signed integer of 64 bits. */
    INTEGER,
    /** An object with any members, whose numbers fit a double. */
    OBJECT;

    @Override
    public boolean fits(JsonNode value) {
      return switch (this) {
        case ANY, RAW -> true;
        case TEXT -> value.isTextual();
        case FLAG -> value.isBoolean();
        case NUMBER -> value.isNumber() && Double.isFinite(value.doubleValue());
        case INTEGER -> value.isIntegralNumber() && value.canConvertToLong();
        case OBJECT -> value.isObject();
      };
    }

    @Override
    public @Nullable JsonType parts() {
      return this == ANY || this == OBJECT ? ANY : null;
    }

    @Override
    public String description() {
      return this == NUMBER ? "number in the range of a double" : name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * An integer from 0 to {@code max}.
   *
   * @param name the name of the type in error messages
   */
  record Int(String name, int max) implements JsonType {
    @Override
    public boolean fits(JsonNode value) {
      return value.isIntegralNumber()
          && value.canConvertToInt()
          && value.intValue() >= 0
          && value.intValue() <= max;
    }

    @Override
    public String description() {
      return "integer from 0 to " + max;
    }
  }

  record ListOf(JsonType parts) implements JsonType {
    @Override
    public boolean fits(JsonNode value) {
      return value.isArray();
    }

    @Override
    public String description() {
      return "array";
    }
  }

  /** An object whose member names are data. */
  record MapOf(JsonType parts) implements JsonType {}

  /**
   * An object with known members.
   *
   * @param isSeparate whether the object is decoded on its own, so that errors inside it belong to
   *     the outer object
   */
  record ObjectOf(JsonShape shape, boolean isSeparate) implements JsonType {}
}
