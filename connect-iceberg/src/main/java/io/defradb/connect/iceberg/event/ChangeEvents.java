package io.defradb.connect.iceberg.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.consumer.EventOperation;
import io.defradb.connect.consumer.SnapshotCoverage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Parses the envelopes and tombstones that the DefraDB source connector writes. */
public final class ChangeEvents {
  /** The column with the group of hubs that has sent the last event of a row. */
  public static final String GROUP = "__group";

  private static final String BEGIN = "defradb.snapshot.begin";
  private static final String END = "defradb.snapshot.end";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> INITIAL_SNAPSHOT = Set.of("first", "true", "last");

  /** A key as {@code StringConverter} writes it. */
  private static final Pattern PRINTED_KEY = Pattern.compile("Struct\\{docID=([\\w-]+)}");

  private ChangeEvents() {}

  /**
   * Returns the change of a record, or null for a tombstone that concerns no row.
   *
   * @throws RejectedRecordException if the record is not a change event with its schema
   */
  public static @Nullable Change parse(SinkRecord record) {
    try {
      return read(record);
    } catch (RejectedRecordException e) {
      Header header = record.headers().lastWithName("defradb.docID");
      String docId =
          header != null && header.value() instanceof String text ? text : docId(record.key());
      throw docId == null ? e : new RejectedRecordException(docId, String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable Change read(SinkRecord record) {
    if (hasHeader(record, "defradb.docID")) {
      // The events of a document whose key changes are in several partitions, without an order.
      throw new RejectedRecordException(
          "its key is not the DocID: remove message.key.columns from the source connector");
    }
    int partition = record.originalKafkaPartition();
    long offset = record.originalKafkaOffset();
    boolean isErasure = hasHeader(record, "defradb.erased");
    if (record.value() == null) { // Compaction may have removed the delete event before it.
      String key = docId(record.key());
      if (!isErasure) {
        return key == null ? null : tombstone(record, key);
      }
      if (key == null) {
        throw new RejectedRecordException(
            "the key of an erasure has no field docID: check key.converter");
      }
      return new Change.Erasure(partition, offset, key);
    }
    Struct source = required(record.value(), "source", Struct.class);
    String docId = required(source, "docID", String.class);
    if (isErasure) {
      return new Change.Erasure(partition, offset, docId);
    }
    String op =
        EventOperation.of(
            required(record.value(), "op", String.class),
            String.valueOf(field(source, "snapshot")));
    return new Change.Write(
        partition,
        offset,
        docId,
        required(source, "feedId", String.class),
        isPartial(record),
        version(record, required(source, "seq", Long.class)),
        op.equals("r"),
        required(record.value(), "ts_ms", Long.class),
        field(source, "cid") instanceof String cid ? cid : "",
        op.equals("d")
            ? null
            : OmittedValues.mark(
                record, withGroup(required(record.value(), "after", Struct.class), source)),
        op.equals("r") && isFirstSnapshot(record, source),
        !Objects.toString(header(record, "defradb.group"), "").isEmpty());
  }

  private static Struct withGroup(Struct document, Struct source) {
    return field(source, "group") instanceof String group
        ? AddedField.add(document, GROUP, Schema.OPTIONAL_STRING_SCHEMA, group)
        : document;
  }

  /** Returns false for older records, which mark no snapshot as repeated. */
  private static boolean isFirstSnapshot(SinkRecord record, Struct source) {
    return field(source, "snapshot") instanceof String place
        && INITIAL_SNAPSHOT.contains(place)
        && hasHeader(record, "defradb.asOf")
        && !hasHeader(record, "defradb.snapshot");
  }

  private static Change tombstone(SinkRecord record, String docId) {
    int partition = record.originalKafkaPartition();
    long offset = record.originalKafkaOffset();
    long millis = Objects.requireNonNullElse(record.timestamp(), 0L);
    if (hasHeader(record, END)) {
      return new Change.SnapshotEnd(
          partition, offset, docId, isPartial(record), coverage(record, END, millis));
    }
    if (hasHeader(record, BEGIN)) {
      return new Change.SnapshotBegin(partition, offset, docId, coverage(record, BEGIN, millis));
    }
    String feed = header(record, "defradb.feedId");
    if (feed == null) {
      return Change.Write.tombstone(partition, offset, docId);
    }
    long seq = version(record, number(record, "defradb.seq", 0));
    return new Change.Write(partition, offset, docId, feed, true, seq, false, millis, "", null);
  }

  private static SnapshotCoverage coverage(SinkRecord record, String name, long millis) {
    try {
      return SnapshotCoverage.parse(Objects.toString(header(record, name), ""), millis);
    } catch (IllegalArgumentException e) {
      throw new RejectedRecordException("its header " + name + " cannot be read");
    }
  }

  /** Returns the position as of which a record shows a document that has changed at {@code seq}. */
  private static long version(SinkRecord record, long seq) {
    return number(record, "defradb.asOf", seq);
  }

  private static long number(SinkRecord record, String name, long fallback) {
    String text = header(record, name);
    try {
      return text == null ? fallback : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new RejectedRecordException("its header " + name + " is not a number");
    }
  }

  private static @Nullable String header(SinkRecord record, String name) {
    Header header = record.headers().lastWithName(name);
    if (header == null || header.value() == null) {
      return null;
    }
    return header.value() instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : header.value().toString();
  }

  private static boolean isPartial(SinkRecord record) {
    return hasHeader(record, "defradb.group") || hasHeader(record, "defradb.partial");
  }

  private static boolean hasHeader(SinkRecord record, String name) {
    return record.headers().lastWithName(name) != null;
  }

  private static <T> T required(Object struct, String name, Class<T> type) {
    Object value = field(struct, name);
    if (!type.isInstance(value)) {
      throw new RejectedRecordException(
          "it is not a change event with its schema (no field "
              + name
              + "): the source connector needs"
              + " output.format=envelope, and JSON needs value.converter.schemas.enable=true");
    }
    return type.cast(value);
  }

  private static @Nullable Object field(Object value, String name) {
    return value instanceof Struct struct && struct.schema().field(name) != null
        ? struct.getWithoutDefault(name)
        : null;
  }

  /** Returns whether a record changes a document that an earlier record should have created. */
  public static boolean isUpdate(SinkRecord record) {
    return record.value() != null && "u".equals(field(record.value(), "op"));
  }

  /** Returns the DocID in a key, whichever converter has read it. */
  private static @Nullable String docId(@Nullable Object key) {
    if (key != null && field(key, "docID") instanceof String docId) {
      return docId;
    }
    Matcher printed =
        PRINTED_KEY.matcher(
            key instanceof byte[] bytes
                ? new String(bytes, StandardCharsets.UTF_8)
                : String.valueOf(key));
    if (printed.matches()) {
      return printed.group(1);
    }
    JsonNode json = json(key);
    return (json.has("payload") ? json.path("payload") : json).path("docID").textValue();
  }

  private static JsonNode json(@Nullable Object key) {
    try {
      if (key instanceof String text) {
        return JSON.readTree(text);
      }
      if (key instanceof byte[] bytes) {
        return JSON.readTree(bytes);
      }
      return key instanceof Map<?, ?> ? JSON.valueToTree(key) : JSON.missingNode();
    } catch (IOException notJson) {
      return JSON.missingNode();
    }
  }
}
