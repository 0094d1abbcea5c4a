package io.defradb.objects.mapping;

import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.Row;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the stored values that a class has read as other values. Thread-safe. */
public final class ReadCheck<T> {
  /** The classes into which Jackson reads values that they cannot hold. */
  private static final Set<Class<?>> NARROW =
      Set.of(
          byte.class,
          Byte.class,
          float.class,
          Float.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          Date.class);

  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\d\\d:\\d\\d");
  private static final Pattern ZERO_UNITS = Pattern.compile("[T:.0]+$");

  private final ClassMapping<T> mapping;
  private final List<MappedField> narrow;

  public ReadCheck(ClassMapping<T> mapping) {
    this.mapping = mapping;
    this.narrow = mapping.fields().stream().filter(it -> it.canContain(NARROW)).toList();
  }

  /**
   * Warns once for each field whose number or time has changed.
   *
   * @throws DefraException INVALID_VALUE if the ID has changed, so that the object would be saved
   *     as another document
   */
  public void check(Row row, T object) {
    mapping.ids().forEach(id -> requireSameId(id, row, object));
    if (narrow.isEmpty()) {
      return;
    }
    Map<String, Value> read;
    try {
      read = mapping.encode(object);
    } catch (DefraException unwritable) {
      return; // a write reports it, and the object can still be read
    }
    for (MappedField field : narrow) {
      if (differs(
          row.values().getOrDefault(field.name(), Value.NULL),
          read.getOrDefault(field.name(), Value.NULL))) {
        mapping.warnOnce(
            "A number or time in %s.%s is read as another value, because its Java type cannot hold the stored value. Use the type of the version that has written it"
                .formatted(mapping.name(), field.name()));
      }
    }
  }

  private void requireSameId(MappedField id, Row row, T object) {
    Value stored = row.values().getOrDefault(id.name(), Value.NULL);
    if (!stored.isNull()
        && (id.isCustomized()
            || !String.valueOf(ValueConverter.input(stored))
                .equals(String.valueOf(id.valueIn(object))))
        && !stored.equals(mapping.encode(object).get(id.name()))) {
      throw new DefraException(
              ErrorCode.INVALID_VALUE,
              "the class reads the stored ID as another ID; declare the ID with the type of the version that has written it",
              "Collection",
              mapping.name(),
              "Field",
              id.name())
          .with("DocID", row.docId());
    }
  }

  private static boolean differs(Value stored, Value read) {
    if (stored.equals(read)) {
      return false;
    }
    return switch (stored) {
      case Value.Fields(var all) when read instanceof Value.Fields(var known) ->
          known.entrySet().stream()
              .anyMatch(it -> differs(all.getOrDefault(it.getKey(), Value.NULL), it.getValue()));
      case Value.Items(var all) when read instanceof Value.Items(var known) ->
          hasChangedElement(all, known);
      case Value.Text(String one) when read instanceof Value.Text(String other) ->
          TIME.matcher(one).lookingAt()
              && TIME.matcher(other).lookingAt()
              && !isSameTime(one, other);
      default ->
          ValueConverter.input(stored) instanceof Number
              && ValueConverter.input(read) instanceof Number;
    };
  }

  /** Also searches the other places, because a set reorders its elements. */
  private static boolean hasChangedElement(List<Value> stored, List<Value> read) {
    return IntStream.range(0, Math.min(stored.size(), read.size()))
        .anyMatch(i ->
            differs(stored.get(i), read.get(i))
                && read.stream().allMatch(it -> differs(stored.get(i), it)));
  }

  private static boolean isSameTime(String one, String other) {
    try {
      return OffsetDateTime.parse(one).isEqual(OffsetDateTime.parse(other));
    } catch (DateTimeParseException local) {
      return ZERO_UNITS
          .matcher(one)
          .replaceFirst("")
          .equals(ZERO_UNITS.matcher(other).replaceFirst(""));
    }
  }
}
