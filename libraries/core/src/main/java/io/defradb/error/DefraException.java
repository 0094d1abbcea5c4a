package io.defradb.error;

import io.defradb.api.PublicApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The base class of DefraDB's exceptions, with an error code, a fixed message text and key-value
 * details.
 *
 * <p>{@link #getMessage()} returns {@code <text>. Key: value, Key2: value2}, and with another such
 * exception as its cause {@code <text>: <cause's message>. Key: value}. This is the Go node's
 * format, which clients parse.
 */
@PublicApi
public class DefraException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String text;
  private final transient Map<String, Object> context;

  /**
   * Creates an exception.
   *
   * @param context variable values, in the order in which they are printed
   */
  public DefraException(
      ErrorCode code, String text, Map<String, ?> context, @Nullable Throwable cause) {
    super(null, cause);
    this.code = code;
    this.text = text;
    this.context = Collections.unmodifiableMap(new LinkedHashMap<>(context));
  }

  public DefraException(ErrorCode code, String text) {
    this(code, text, Map.of(), null);
  }

  public DefraException(ErrorCode code, String text, @Nullable Throwable cause) {
    this(code, text, Map.of(), cause);
  }

  public DefraException(ErrorCode code, String text, String key, Object value) {
    this(code, text, Map.of(key, value), null);
  }

  public DefraException(
      ErrorCode code, String text, String key, Object value, String key2, Object value2) {
    this(code, text, ordered(key, value, key2, value2), null);
  }

  public ErrorCode code() {
    return code;
  }

  /** Returns the fixed text, without context. */
  public String text() {
    return text;
  }

  public Map<String, Object> context() {
    return context;
  }

  @Override
  public String getMessage() {
    var message = new StringBuilder(text);
    if (getCause() instanceof DefraException cause) {
      message.append(": ").append(cause.getMessage());
    }
    if (!context.isEmpty()) {
      var parts = new ArrayList<String>();
      context.forEach((key, value) -> parts.add(key + ": " + value));
      message.append(". ").append(String.join(", ", parts));
    }
    return message.toString();
  }

  /** Returns the same error with additional context, for callers that know more about it. */
  public DefraException with(String key, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(context);
    more.putIfAbsent(key, value);
    return new DefraException(code, text, more, getCause());
  }

  private static Map<String, Object> ordered(String key, Object value, String key2, Object value2) {
    var context = new LinkedHashMap<String, Object>();
    context.put(key, value);
    context.put(key2, value2);
    return context;
  }
}
