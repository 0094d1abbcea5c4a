package io.defradb.connect.iceberg.event;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;

/** Marks the values that the source has left out of an event, so that they differ from nulls. */
public final class OmittedValues {
  /** The field, and the column, that lists the omitted values. */
  public static final String FIELD = "__omitted";

  private static final String AFTER = "after.";
  private static final Schema NAMES = SchemaBuilder.array(Schema.STRING_SCHEMA).optional().build();

  private OmittedValues() {}

  /** Returns the document, with a further field that lists its omitted values if it has any. */
  static Struct mark(SinkRecord record, Struct document) {
    List<String> omitted = names(record);
    if (omitted.isEmpty()) {
      return document;
    }
    if (document.schema().field(FIELD) != null) {
      throw new RejectedRecordException(
          "it lacks values, and its own field "
              + FIELD
              + " is in the way of their list: exclude that field in the source connector");
    }
    return AddedField.add(document, FIELD, NAMES, omitted);
  }

  private static List<String> names(SinkRecord record) {
    Header header = record.headers().lastWithName("defradb.claim");
    if (header == null) {
      return List.of();
    }
    String listed =
        header.value() instanceof byte[] bytes
            ? new String(bytes, StandardCharsets.UTF_8)
            : String.valueOf(header.value());
    return Stream.of(listed.split(",", -1))
        .filter(name -> name.startsWith(AFTER))
        .map(name -> name.substring(AFTER.length()))
        .toList();
  }
}
