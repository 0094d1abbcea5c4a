package io.defradb.connect.sink.mapping;

import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Struct;

/** Recognizes Debezium's rows without schemas, in which a decimal is base64 and lacks its scale. */
final class SchemalessEvents {
  static final String REMEDY =
      "set key.converter.schemas.enable=true and value.converter.schemas.enable=true in Debezium"
          + " and in this sink";

  /** Matches up to 11 bytes in padded base64, which is shorter than common hashes and tokens. */
  private static final Pattern ENCODED_DECIMAL =
      Pattern.compile(
          "([A-Za-z0-9+/]{4}){0,3}[A-Za-z0-9+/]([AQgw]=|[A-Za-z0-9+/][AEIMQUYcgkosw048])=");

  private SchemalessEvents() {}

  static boolean matches(ParsedRecord parsed) {
    Change change = parsed.change();
    return !(parsed.record().value() instanceof Struct)
        && (!change.table().isEmpty()
            || (change.isMarkedAsFlattened() && !KeyReader.isOfNode(parsed.record())));
  }

  /**
   * Rejects a record from whose encoded decimal a String field would be created.
   *
   * @param isCreated tests whether the sink would create a field
   */
  static void requireNoEncodedDecimal(ParsedRecord parsed, Predicate<String> isCreated) {
    RecordFields written = parsed.written();
    if (written == null || !matches(parsed)) {
      return;
    }
    for (String name : written.entries().keySet()) {
      if (written.value(name) instanceof String text
          && ENCODED_DECIMAL.matcher(text).matches()
          && isCreated.test(name)) {
        throw new UnmappableRecordException(
            "a change event without schemas seems to have a decimal or bytes in base64: "
                + REMEDY
                + ", or declare the field as String to store the base64",
            Map.of("Field", name));
      }
    }
  }
}
