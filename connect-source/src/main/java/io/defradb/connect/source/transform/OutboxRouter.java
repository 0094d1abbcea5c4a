package io.defradb.connect.source.transform;

import io.defradb.api.PublicApi;
import io.defradb.connect.settings.Version;
import io.defradb.document.DateTimes;
import io.defradb.error.DefraException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.components.Versioned;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka Connect transform (SMT) for the transactional outbox pattern: converts each document of
 * an outbox collection to the message that it contains. The topic depends on its type, the key is
 * its aggregate, the value its payload, and a header its ID. Updates are rejected. Deletes and
 * tombstones are cleanups without a message. Records that are not document events, such as
 * heartbeats, stay unchanged. For one thread.
 */
@PublicApi
public final class OutboxRouter<R extends ConnectRecord<R>>
    implements Transformation<R>, Versioned {
  private static final Logger LOG = LoggerFactory.getLogger(OutboxRouter.class);

  /** The header that lists values which the source removed from an oversized event. */
  private static final String CLAIM = "defradb.claim";

  private final RoutedMessages routed = new RoutedMessages();
  private OutboxSettings settings = OutboxSettings.of(Map.of());
  private boolean hasWarnedOfSnapshot;
  private String lastReadOrigin = "";
  private long lastReadSeq;
  private DocumentTopics topics = new DocumentTopics(true);

  @Override
  public String version() {
    return Version.TEXT;
  }

  @Override
  public ConfigDef config() {
    return OutboxSettings.DEF;
  }

  @Override
  public void configure(Map<String, ?> given) {
    settings = OutboxSettings.of(given);
    topics = new DocumentTopics(settings.isTopicChecked());
  }

  @Override
  public @Nullable R apply(R record) {
    if (record.value() == null) {
      return null;
    }
    RecordValueAccessor envelope = Envelopes.of(record.value());
    if (envelope == null) {
      return record;
    }
    String docId = DocumentTopics.docId(record.key(), envelope);
    return switch (envelope.text("op")) {
      case "c", "r" -> {
        if (envelope.text("op").equals("r") && !hasWarnedOfSnapshot) {
          checkSnapshot(record, envelope.part("source"));
        }
        requireWhole(record, docId);
        Object document = envelope.get("after");
        requirePayloadField(document, docId);
        R message = message(record, docId, RecordValueAccessor.of(document));
        yield envelope.text("op").equals("r") || routed.add(record, envelope.part("source"))
            ? message
            : null;
      }
      case "d" -> null;
      default -> {
        refuse(docId);
        yield null;
      }
    };
  }

  /** Warns of a snapshot that is repeated, or too large for the source to sort. */
  private void checkSnapshot(R record, @Nullable RecordValueAccessor source) {
    if (source == null || !(source.get("seq") instanceof Number seq)) {
      return;
    }
    String origin = record.topic() + source.text("feedId");
    if (record.headers().lastWithName("defradb.snapshot") != null
        || source.text("snapshot").equals("incremental")) {
      hasWarnedOfSnapshot = true;
      LOG.warn("A further snapshot can repeat outbox messages. Their header id stays the same");
    } else if (origin.equals(lastReadOrigin) && seq.longValue() < lastReadSeq) {
      hasWarnedOfSnapshot = true;
      LOG.warn(
          "A large snapshot sends outbox messages in no particular order. snapshot.mode=since keeps their order");
    }
    lastReadOrigin = origin;
    lastReadSeq = seq.longValue();
  }

  private void refuse(@Nullable String docId) {
    String text = "Outbox documents must not be updated";
    switch (settings.invalid()) {
      case WARN -> LOG.warn("{}: {}", text, docId);
      case ERROR -> LOG.error("{}: {}", text, docId);
      case FATAL -> throw new DataException(text + ": " + docId);
    }
  }

  /**
   * Rejects an event without its payload: the message would be a tombstone and delete its subject.
   */
  private void requireWhole(R record, @Nullable String docId) {
    Header claim = record.headers().lastWithName(CLAIM);
    if (claim == null || claim.value() == null) {
      return;
    }
    List<String> leftOut = Arrays.asList(claim.value().toString().split(",", -1));
    for (String field : settings.fields()) {
      if (leftOut.contains("after." + field)) {
        throw new DataException(
            "the event of document "
                + docId
                + " was too large, and was sent without the field "
                + field
                + ": see event.oversize.handling.mode");
      }
    }
  }

  /** Rejects a document whose schema lacks the payload: every message would be a tombstone. */
  private void requirePayloadField(@Nullable Object document, @Nullable String docId) {
    if (document instanceof Struct struct && struct.schema().field(settings.payload()) == null) {
      throw new DataException(
          "the event of document "
              + docId
              + " has no field "
              + settings.payload()
              + ": check collection.field.event.payload, field.include.list and field.exclude.list");
    }
  }

  private R message(R record, @Nullable String docId, RecordValueAccessor document) {
    var headers = new ConnectHeaders(record.headers());
    headers.add(
        "id",
        settings.id().isEmpty() ? docId : text(document, settings.id()),
        Schema.OPTIONAL_STRING_SCHEMA);
    for (OutboxSettings.Placement placement : settings.placements()) {
      Object value = value(document, placement.field());
      headers.add(placement.header(), value, value instanceof String ? Schema.STRING_SCHEMA : null);
    }
    String key = text(document, settings.key());
    Object payload = value(document, settings.payload());
    Object value =
        settings.isExpanded() && payload instanceof String text
            ? JsonPayload.expand(text, String.valueOf(docId))
            : payload;
    if (settings.isEmptyPayloadATombstone() && "".equals(value)) {
      value = null;
    }
    return record.newRecord(
        topic(record, String.valueOf(docId), document),
        null,
        key == null ? Schema.OPTIONAL_STRING_SCHEMA : Schema.STRING_SCHEMA,
        key,
        value instanceof String ? Schema.STRING_SCHEMA : null,
        value,
        timestamp(record, document),
        headers);
  }

  private String topic(R record, String docId, RecordValueAccessor document) {
    String field = settings.routedBy();
    Object value = value(document, field);
    String routedBy = value == null ? "" : DocumentTopics.text(value, field, docId);
    if (value == null || settings.isEmptyRefused() && routedBy.isEmpty()) {
      throw new DataException(
          "the document " + docId + " has no " + field + ", which names its topic");
    }
    Matcher matcher = settings.topicRegex().matcher(routedBy);
    String topic;
    try {
      topic = matcher.matches() ? matcher.replaceFirst(settings.topic()) : routedBy;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new DataException("route.topic.replacement refers to a missing group", e);
    }
    return topics.checked(record, topic, field, docId);
  }

  private @Nullable Long timestamp(R record, RecordValueAccessor document) {
    Object time = settings.timestamp().isEmpty() ? null : document.get(settings.timestamp());
    if (time == null) {
      return record.timestamp();
    }
    if (time instanceof Number millis) {
      return millis.longValue();
    }
    return time instanceof Date date ? date.getTime() : instant(time.toString()).toEpochMilli();
  }

  /** Parses ISO 8601, or RFC 3339 with an offset above the 18 hours that Java's parser accepts. */
  private Instant instant(String text) {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException notIso) {
      try {
        return DateTimes.instant(text);
      } catch (DefraException e) {
        throw new DataException("the field " + settings.timestamp() + " contains no time", notIso);
      }
    }
  }

  /** Returns a value as text, bytes in hexadecimal; {@code null} = missing. */
  private static @Nullable String text(RecordValueAccessor document, String field) {
    Object value = value(document, field);
    if (value instanceof byte[] bytes) {
      return HexFormat.of().formatHex(bytes);
    }
    return value == null ? null : value.toString();
  }

  /**
   * Returns a field's value. Connect's times become text in UTC, because a message has no schema to
   * identify them.
   */
  private static @Nullable Object value(RecordValueAccessor document, String field) {
    Object value = document.get(field);
    return value instanceof Date date ? date.toInstant().toString() : value;
  }

  @Override
  public void close() {}
}
