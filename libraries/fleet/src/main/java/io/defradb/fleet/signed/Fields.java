package io.defradb.fleet.signed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A CBOR map with text keys, the form of all records and messages of a fleet. Readers ignore
 * unknown keys, so that later versions can add some. A missing or mistyped value throws {@code
 * INVALID_CBOR}. Not thread-safe.
 */
public final class Fields {
  private static final int DEPTH_MAX = 8;

  private final Map<String, Object> values = new TreeMap<>();

  /** Decodes a map. */
  public static Fields decode(Bytes bytes) {
    var in = new CborReader(bytes.unsafeArray(), 0, bytes.length());
    if (read(in, 0) instanceof Fields fields && in.isAtEnd()) {
      return fields;
    }
    throw invalid("");
  }

  private static Object read(CborReader in, int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("");
    }
    return switch (in.peek()) {
      case INTEGER -> in.integer();
      case TEXT -> in.text();
      case BYTES -> in.bytes();
      case BOOL -> in.bool();
      case ARRAY -> {
        List<Object> items = new ArrayList<>();
        for (int left = in.arrayHeader(); left > 0; left--) {
          items.add(read(in, depth + 1));
        }
        yield items;
      }
      case MAP -> {
        var fields = new Fields();
        for (int left = in.mapHeader(); left > 0; left--) {
          fields.put(in.text(), read(in, depth + 1));
        }
        yield fields;
      }
      default -> throw invalid("");
    };
  }

  /**
   * Sets a value: a long, string, boolean, {@link Bytes}, {@link PeerId}, {@link Instant}, map of
   * this class, or list of these. {@code null} sets nothing.
   */
  public Fields put(String key, @Nullable Object value) {
    if (value != null) {
      values.put(key, value);
    }
    return this;
  }

  /** Encodes the map, with its keys in order. */
  public Bytes encode() {
    var out = new CborWriter(256);
    write(out, this);
    return Bytes.wrap(out.toBytes());
  }

  private static void write(CborWriter out, Object value) {
    switch (value) {
      case Fields fields -> {
        out.mapHeader(fields.values.size());
        fields.values.forEach((key, item) -> write(out.text(key), item));
      }
      case List<?> items -> {
        out.arrayHeader(items.size());
        items.forEach(item -> write(out, item));
      }
      case String text -> out.text(text);
      case Boolean isSet -> out.bool(isSet);
      case Bytes bytes -> out.bytes(bytes);
      case PeerId peer -> out.bytes(peer.bytes());
      case Instant time -> out.integer(time.getEpochSecond());
      default -> out.integer(((Number) value).longValue());
    }
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  public Set<String> keys() {
    return values.keySet();
  }

  public long number(String key) {
    return cast(key, values.get(key), Long.class);
  }

  public String text(String key) {
    return cast(key, values.get(key), String.class);
  }

  public Bytes bytes(String key) {
    return cast(key, values.get(key), Bytes.class);
  }

  public PeerId peer(String key) {
    return new PeerId(bytes(key));
  }

  /** Returns a time that is encoded as seconds since 1970. */
  public Instant time(String key) {
    long seconds = number(key);
    if (Math.abs((double) seconds) > Instant.MAX.getEpochSecond() / 2.0) {
      throw invalid(key);
    }
    return Instant.ofEpochSecond(seconds);
  }

  /** Returns a boolean; false if it is missing. */
  public boolean isSet(String key) {
    return has(key) && cast(key, values.get(key), Boolean.class);
  }

  public Fields fields(String key) {
    return cast(key, values.get(key), Fields.class);
  }

  /** Returns a nested map as an object; {@code null} if it is missing. */
  public <T> @Nullable T optional(String key, Function<Fields, T> reader) {
    return has(key) ? reader.apply(fields(key)) : null;
  }

  /** Returns a list; empty if it is missing. */
  public <T> List<T> list(String key, Class<T> type) {
    List<?> items = cast(key, values.getOrDefault(key, List.of()), List.class);
    return items.stream().map(item -> cast(key, item, type)).toList();
  }

  private static <T> T cast(String key, @Nullable Object value, Class<T> type) {
    if (value == null || !type.isInstance(value)) {
      throw invalid(key);
    }
    return type.cast(value);
  }

  private static DefraException invalid(String key) {
    var error = new DefraException(ErrorCode.INVALID_CBOR, "invalid record of a fleet");
    return key.isEmpty() ? error : error.with("Field", key);
  }
}
