package io.defradb.document;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The typed value of a document's field (null, boolean, number, text, list or map), as used in
 * documents, query filters and responses.
 *
 * <p>DateTime, Blob and ID values are {@link Text} and keep their written form. All numbers inside
 * a JSON value are {@link Float64}. A missing value is {@link Null}, never a Java null.
 */
@PublicApi
public sealed interface Value {

  /** The kinds of values, for exhaustive switches. */
  enum Type {
    NULL,
    BOOL,
    INT,
    FLOAT64,
    FLOAT32,
    TEXT,
    LIST,
    MAP
  }

  Type type();

  /**
   * This is no default method, because an interface with one is initialized together with its
   * classes: two threads could deadlock over {@link #NULL}.
   */
  boolean isNull();

  Null NULL = new Null();

  record Null() implements Value {
    @Override
    public Type type() {
      return Type.NULL;
    }

    @Override
    public boolean isNull() {
      return true;
    }
  }

  record Bool(boolean value) implements Value {
    public static final Bool TRUE = new Bool(true);
    public static final Bool FALSE = new Bool(false);

    public static Bool of(boolean value) {
      return value ? TRUE : FALSE;
    }

    @Override
    public Type type() {
      return Type.BOOL;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  record Int(long value) implements Value {
    @Override
    public Type type() {
      return Type.INT;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  record Float64(double value) implements Value {
    @Override
    public Type type() {
      return Type.FLOAT64;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  record Float32(float value) implements Value {
    @Override
    public Type type() {
      return Type.FLOAT32;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  record Text(String value) implements Value {
    @Override
    public Type type() {
      return Type.TEXT;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  record Items(List<Value> values) implements Value {
    public Items {
      values = List.copyOf(values);
    }

    @Override
    public Type type() {
      return Type.LIST;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  /** An object, which occurs only inside a JSON value. Its keys are sorted by their UTF-8 bytes. */
  record Fields(SortedMap<String, Value> values) implements Value {
    @Override
    public Type type() {
      return Type.MAP;
    }

    @Override
    public boolean isNull() {
      return false;
    }
  }

  static Value text(@Nullable String value) {
    return value == null ? NULL : new Text(value);
  }
}
