package io.defradb.document;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The SQL type that a field's values have in other systems, such as {@code numeric(12,2)}. It
 * limits the values of the field, and does not change how they are stored.
 *
 * @param size the digits of a number, the characters of a string, or the digits of a second's
 *     fraction; 0 for a number or string without a limit, and for other types
 * @param scale the digits of a number after its point; {@code null} if they vary, and for other
 *     types
 */
@PublicApi
public record LogicalType(Base base, int size, @Nullable Integer scale) {
  /** The digits of a nanosecond. */
  public static final int FRACTION_DIGITS_MAX = 9;

  private static final int DEFAULT_FRACTION_DIGITS = 6;
  private static final Pattern SYNTAX =
      Pattern.compile("([a-z]+)(?:\\((\\*|[0-9]{1,9})(?:,(-?[0-9]{1,3}))?\\))?");

  /** A type without its size. Among the types of one kind except String, later ones are wider. */
  public enum Base {
    TINYINT(FieldKind.INT),
    SMALLINT(FieldKind.INT),
    INTEGER(FieldKind.INT),
    BIGINT(FieldKind.INT),
    DATE(FieldKind.DATE_TIME),
    TIMESTAMP(FieldKind.DATE_TIME),
    TIMESTAMPTZ(FieldKind.DATE_TIME),
    HSTORE(FieldKind.JSON),
    JSON(FieldKind.JSON),
    JSONB(FieldKind.JSON),
    NUMERIC(FieldKind.STRING),
    UUID(FieldKind.STRING),
    TIME(FieldKind.STRING),
    TIMETZ(FieldKind.STRING),
    INTERVAL(FieldKind.STRING),
    DURATION(FieldKind.STRING),
    BYTEA(FieldKind.STRING),
    XML(FieldKind.STRING),
    INET(FieldKind.STRING),
    CIDR(FieldKind.STRING),
    MACADDR(FieldKind.STRING),
    CITEXT(FieldKind.STRING),
    CHAR(FieldKind.STRING),
    VARCHAR(FieldKind.STRING),
    TEXT(FieldKind.STRING);

    private final FieldKind kind;

    Base(FieldKind kind) {
      this.kind = kind;
    }

    /** Returns whether the size counts the digits of a second's fraction. */
    public boolean hasFraction() {
      return this == TIME || this == TIMETZ || this == TIMESTAMP || this == TIMESTAMPTZ;
    }

    /** Returns whether the size counts characters. */
    public boolean hasLength() {
      return this == CHAR || this == VARCHAR;
    }

    private String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns a type without a scale. */
  public static LogicalType of(Base base, int size) {
    return new LogicalType(base, size, null);
  }

  /** Returns a type without a size. */
  public static LogicalType of(Base base) {
    return of(base, 0);
  }

  /**
   * Parses a type. Case and spaces are ignored.
   *
   * @throws DefraException INVALID_SCHEMA
   */
  public static LogicalType parse(String text) {
    Matcher parts = SYNTAX.matcher(text.replace(" ", "").toLowerCase(Locale.ROOT));
    String name = parts.matches() ? parts.group(1) : "";
    Base base =
        Arrays.stream(Base.values())
            .filter(it -> it.text().equals(name))
            .findFirst()
            .orElseThrow(() ->
                invalid(
                    "unknown logical type: use one of "
                        + Arrays.stream(Base.values())
                            .map(Base::text)
                            .collect(Collectors.joining(", ")),
                    text));
    String digits = parts.group(2);
    String scale = parts.group(3);
    if (digits == null && !base.hasLength()) {
      return of(base, base.hasFraction() ? DEFAULT_FRACTION_DIGITS : 0);
    }
    int size = digits == null || digits.equals("*") ? 0 : Integer.parseInt(digits);
    if (base == Base.NUMERIC) {
      return new LogicalType(base, size, scale == null ? 0 : Integer.parseInt(scale));
    }
    if (scale == null
        && (base.hasFraction() ? size <= FRACTION_DIGITS_MAX : base.hasLength() && size > 0)) {
      return of(base, size);
    }
    throw invalid("the size of a logical type is missing or invalid", text);
  }

  private static DefraException invalid(String message, String text) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, message, "Type", text);
  }

  /** Returns the kind of the fields, or of the elements of lists, that can have this type. */
  public FieldKind kind() {
    return base.kind;
  }

  /** Returns whether a field of a kind can have this type. */
  public boolean suits(FieldKind field) {
    return field == base.kind || field.element() == base.kind;
  }

  /** Returns whether a stored value has this type without any loss. Null has every type. */
  public boolean accepts(Value value) {
    return LogicalValues.fits(this, value);
  }

  /** Returns the narrowest type for the values of this type and of another one of the same kind. */
  public LogicalType union(LogicalType other) {
    boolean isOrdered = base.kind != FieldKind.STRING || base.hasLength() && other.base.hasLength();
    if (base != other.base && !isOrdered) {
      return of(Base.TEXT);
    }
    if (base != Base.NUMERIC) {
      return of(base.compareTo(other.base) > 0 ? base : other.base, Math.max(size, other.size));
    }
    if (scale == null || other.scale == null) {
      return of(base);
    }
    int fraction = Math.max(scale, other.scale);
    int whole = Math.max(size - scale, other.size - other.scale);
    return new LogicalType(base, size == 0 || other.size == 0 ? 0 : whole + fraction, fraction);
  }

  /** Returns the type in the form that {@link #parse} reads. */
  @Override
  public String toString() {
    if (scale != null) {
      return base.text() + "(" + (size == 0 ? "*" : String.valueOf(size)) + "," + scale + ")";
    }
    boolean isShown = base.hasLength() || base.hasFraction() && size != DEFAULT_FRACTION_DIGITS;
    return isShown ? base.text() + "(" + size + ")" : base.text();
  }
}
