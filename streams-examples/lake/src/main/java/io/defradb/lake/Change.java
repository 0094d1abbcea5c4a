package io.defradb.lake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.EventOperation;
import io.defradb.connect.consumer.FieldEncodings;
import io.defradb.connect.consumer.SnapshotMarker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A DefraDB change event from Kafka, flattened to a row for the data lake's Parquet files. The
 * event's own data come first, in columns that begin with two underscores, then the document's
 * fields. The row of a delete contains the deleted document.
 */
record Change(ObjectNode row, Columns columns, boolean isErasure) {
  static final String DOC_ID = "_docID";

  /** The column that lists the values which an event lacks. Only files with such rows have it. */
  static final String OMITTED = "__omitted";

  /** The prefix of schema names that belong to the connector instead of a collection. */
  private static final String CONNECTOR = "io.defradb.connector.";

  private static final Pattern DOC_ID_PATTERN = Pattern.compile("bae-[0-9a-f-]{36}");

  static final Map<String, String> EVENT_COLUMNS = eventColumns();

  /**
   * Parses a record. Returns null for an ordinary tombstone, which follows its delete event, and
   * for a connector's record about something else, such as a notification.
   *
   * @throws LakeException if the record is not a change event with its schema
   */
  static @Nullable Change of(
      ConsumerRecord<byte[], byte[]> record, ObjectMapper json, FieldColumns fieldColumns) {
    if (record.headers().lastHeader("defradb.docID") != null) { // only beside another key
      throw unreadable(record, null);
    }
    boolean isErasure = record.headers().lastHeader("defradb.erased") != null;
    if (record.value() == null) { // compaction may have removed the delete event of an erasure
      return isErasure ? erasure(keyDocId(record, json), json) : null;
    }
    JsonNode message;
    try {
      message = json.readTree(record.value());
    } catch (IOException e) {
      throw unreadable(record, e);
    }
    JsonNode event = message.path("payload");
    JsonNode schema = message.path("schema");
    if (schema.path("name").asText().startsWith(CONNECTOR)) {
      return null;
    }
    if (!event.has("op") || !schema.has("fields")) {
      throw unreadable(record, null);
    }
    JsonNode source = event.path("source");
    if (!source.path("docID").isTextual() || !source.path("seq").isNumber()) {
      throw unreadable(record, null);
    }
    if (isErasure) {
      return erasure(source.path("docID").asText(), json);
    }
    ObjectNode row =
        row(
            record,
            json,
            source.path("docID").asText(),
            EventOperation.of(event.path("op").asText(), source.path("snapshot").asText()),
            source.path("feedId").asText(),
            source.path("seq").asLong());
    row.put("__cid", source.path("cid").asText());
    row.put("__height", source.path("height").asLong());
    row.put("__schema", source.path("schemaVersion").asText());
    row.put("__ts_ms", event.path("ts_ms").asLong());
    String image = event.path("after").isObject() ? "after" : "before";
    JsonNode document = event.path(image);
    JsonNode documentSchema = FieldEncodings.documentSchema(message);
    JsonNode fields = documentSchema.path("fields");
    Map<String, String> names = fieldColumns.names(documentSchema);
    for (JsonNode field : fields) {
      String name = field.path("field").asText();
      if (document.has(name)) {
        row.set(names.getOrDefault(name, name), Columns.value(field, document.path(name)));
      }
    }
    Columns columns = new Columns(EVENT_COLUMNS).and(Columns.of(fields, names));
    List<String> omitted = omitted(record, image + ".");
    if (!omitted.isEmpty()) {
      omitted.forEach(row.putArray(OMITTED)::add);
      columns = columns.and(new Columns(Map.of(OMITTED, "VARCHAR[]")));
    }
    return new Change(row, columns, false);
  }

  /** Returns the marker of a snapshot, or null for any other record. */
  static @Nullable SnapshotMarker marker(ConsumerRecord<byte[], byte[]> record) {
    try {
      return SnapshotMarker.of(record.headers(), record.timestamp());
    } catch (IllegalArgumentException e) {
      throw unreadable(record, e);
    }
  }

  private static Change erasure(String docId, ObjectMapper json) {
    return new Change(json.createObjectNode().put(DOC_ID, docId), new Columns(EVENT_COLUMNS), true);
  }

  boolean isDelete() {
    return row.path("__op").asText().equals("d");
  }

  /**
   * Returns the delete that a tombstone stands for, without the document's values. The tombstones
   * of older topics name no feed, so their place in the topic decides.
   */
  static Change ofTombstone(ConsumerRecord<byte[], byte[]> record, ObjectMapper json) {
    Header feed = record.headers().lastHeader("defradb.feedId");
    long seq = number(record, "defradb.seq", 0);
    ObjectNode row =
        row(record, json, keyDocId(record, json), "d", feed == null ? "" : text(feed), seq);
    return new Change(row.put("__ts_ms", record.timestamp()), new Columns(EVENT_COLUMNS), false);
  }

  private static ObjectNode row(
      ConsumerRecord<byte[], byte[]> record,
      ObjectMapper json,
      String docId,
      String op,
      String feed,
      long seq) {
    Header group = record.headers().lastHeader("defradb.group");
    boolean isPartial = feed.isEmpty() || record.headers().lastHeader("defradb.partial") != null;
    String partial = isPartial ? "/" : "";
    return json.createObjectNode()
        .put(DOC_ID, docId)
        .put("__op", op)
        .put("__seq", number(record, "defradb.asOf", seq))
        .put("__feed", (group == null ? partial : text(group) + "/") + feed);
  }

  private static long number(ConsumerRecord<byte[], byte[]> record, String name, long fallback) {
    Header header = record.headers().lastHeader(name);
    try {
      return header == null ? fallback : Long.parseLong(text(header));
    } catch (NumberFormatException e) {
      throw unreadable(record, e);
    }
  }

  /** Returns the fields of an image whose values the source has left out. */
  private static List<String> omitted(ConsumerRecord<byte[], byte[]> record, String prefix) {
    Header claim = record.headers().lastHeader("defradb.claim");
    return claim == null
        ? List.of()
        : Stream.of(text(claim).split(",", -1))
            .filter(name -> name.startsWith(prefix))
            .map(name -> name.substring(prefix.length()))
            .toList();
  }

  /** Returns the DocID in the key of a tombstone, whichever converter has written it. */
  private static String keyDocId(ConsumerRecord<byte[], byte[]> record, ObjectMapper json) {
    byte[] bytes = record.key() == null ? new byte[0] : record.key();
    Matcher found = DOC_ID_PATTERN.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    if (found.find()) {
      return found.group();
    }
    try {
      JsonNode key = json.readTree(bytes);
      JsonNode docId = (key.has("payload") ? key.path("payload") : key).path("docID");
      if (!docId.isTextual()) {
        throw unreadable(record, null);
      }
      return docId.asText();
    } catch (IOException e) {
      throw unreadable(record, e);
    }
  }

  private static String text(Header header) {
    return header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8);
  }

  private static LakeException unreadable(
      ConsumerRecord<byte[], byte[]> record, @Nullable Throwable cause) {
    return new LakeException(
        String.format(
            "%s-%d at offset %d is not a change event with its schema: the source connector needs"
                + " output.format=envelope and value.converter.schemas.enable=true, and no message.key.columns",
            record.topic(), record.partition(), record.offset()),
        cause);
  }

  private static Map<String, String> eventColumns() {
    Map<String, String> types = new LinkedHashMap<>();
    types.put(DOC_ID, "VARCHAR");
    types.put("__op", "VARCHAR");
    types.put("__seq", "BIGINT");
    types.put("__feed", "VARCHAR");
    types.put("__cid", "VARCHAR");
    types.put("__height", "BIGINT");
    types.put("__schema", "VARCHAR");
    types.put("__ts_ms", "BIGINT");
    types.put("__offset", "BIGINT");
    return types;
  }
}
