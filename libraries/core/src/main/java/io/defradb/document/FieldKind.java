package io.defradb.document;

import io.defradb.api.PublicApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The data types of scalar and array fields of documents, such as Int, String and lists of them.
 * Each has a number in descriptions and hashed schema texts. Relations have {@code
 * schema.SchemaFieldKind}.
 */
@PublicApi
public enum FieldKind {
  ID(1, "ID", null, false),
  BOOLEAN(2, "Boolean", null, false),
  BOOLEAN_ARRAY(3, "[Boolean!]", BOOLEAN, false),
  INT(4, "Int", null, false),
  INT_ARRAY(5, "[Int!]", INT, false),
  FLOAT64(6, "Float64", null, false),
  FLOAT64_ARRAY(7, "[Float64!]", FLOAT64, false),
  FLOAT32(8, "Float32", null, false),
  FLOAT32_ARRAY(9, "[Float32!]", FLOAT32, false),
  DATE_TIME(10, "DateTime", null, false),
  STRING(11, "String", null, false),
  STRING_ARRAY(12, "[String!]", STRING, false),
  BLOB(13, "Blob", null, false),
  JSON(14, "JSON", null, false),
  NILLABLE_BOOLEAN_ARRAY(18, "[Boolean]", BOOLEAN, true),
  NILLABLE_INT_ARRAY(19, "[Int]", INT, true),
  NILLABLE_FLOAT64_ARRAY(20, "[Float64]", FLOAT64, true),
  NILLABLE_STRING_ARRAY(21, "[String]", STRING, true),
  NILLABLE_FLOAT32_ARRAY(22, "[Float32]", FLOAT32, true),

  /**
   * The values of a String field with {@code @decimal}. Schemas have {@link #STRING} in its place,
   * so {@link #byNumber} and {@link #bySdl} never return it.
   */
  DECIMAL(11, "Decimal", null, false);

  private static final Map<Integer, FieldKind> BY_NUMBER = new HashMap<>();
  private static final Map<String, FieldKind> BY_SDL = new HashMap<>();

  static {
    for (FieldKind kind : ofSchemas()) {
      BY_NUMBER.put(kind.number, kind);
      BY_SDL.put(kind.sdl, kind);
    }
    BY_SDL.put("Float", FLOAT64);
    BY_SDL.put("[Float!]", FLOAT64_ARRAY);
    BY_SDL.put("[Float]", NILLABLE_FLOAT64_ARRAY);
  }

  private final int number;
  private final String sdl;
  private final @Nullable FieldKind element;
  private final boolean hasNillableElements;

  FieldKind(int number, String sdl, @Nullable FieldKind element, boolean hasNillableElements) {
    this.number = number;
    this.sdl = sdl;
    this.element = element;
    this.hasNillableElements = hasNillableElements;
  }

  /** Returns the kinds that the fields of a schema can have. */
  public static List<FieldKind> ofSchemas() {
    var kinds = new ArrayList<>(List.of(values()));
    kinds.remove(DECIMAL);
    return kinds;
  }

  /** Returns the number in schema texts and descriptions. */
  public int number() {
    return number;
  }

  /** Returns the canonical type name in SDL: {@code Float64}, never {@code Float}. */
  public String sdl() {
    return sdl;
  }

  public boolean isArray() {
    return element != null;
  }

  /** Returns the kind of an array's elements; null if this is not an array. */
  public @Nullable FieldKind element() {
    return element;
  }

  /** Returns true for {@code [T]}, and false for {@code [T!]} and other kinds. */
  public boolean hasNillableElements() {
    return hasNillableElements;
  }

  /**
   * Returns the kind that accepts every stored value of this kind. A Blob or a decimal from a Go
   * node or from an older store can be any string.
   */
  public FieldKind asStored() {
    return this == BLOB || this == DECIMAL ? STRING : this;
  }

  public static @Nullable FieldKind byNumber(int number) {
    return BY_NUMBER.get(number);
  }

  /**
   * Returns the kind with an SDL name; {@code Float} and {@code Float64} are equivalent. Null if
   * unknown.
   */
  public static @Nullable FieldKind bySdl(String sdl) {
    return BY_SDL.get(sdl);
  }
}
