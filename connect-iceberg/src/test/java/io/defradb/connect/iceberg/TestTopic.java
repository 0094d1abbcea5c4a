package io.defradb.connect.iceberg;

import io.defradb.connect.consumer.TopicEnds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.sink.SinkRecord;

/** The records of a collection's topic, as the source connector writes them. */
final class TestTopic {
  static final Schema USER =
      fields()
          .field("name", Schema.OPTIONAL_STRING_SCHEMA)
          .field("age", Schema.OPTIONAL_INT64_SCHEMA)
          .build();

  private static final Schema SOURCE =
      SchemaBuilder.struct()
          .field("docID", Schema.STRING_SCHEMA)
          .field("feedId", Schema.STRING_SCHEMA)
          .field("seq", Schema.INT64_SCHEMA)
          .field("cid", Schema.STRING_SCHEMA)
          .field("snapshot", Schema.OPTIONAL_STRING_SCHEMA)
          .field("group", Schema.OPTIONAL_STRING_SCHEMA)
          .build();

  final String name;
  final List<List<SinkRecord>> partitions;
  String feed = "first";
  long seq;
  long millis;

  /** How much later than its event a broker that uses its own clock stamps a record. */
  long appendDelayMillis;

  /** The offsets before which retention has deleted the records of partitions. */
  Map<Integer, Long> beginnings = Map.of();

  /** The partition of all further records, as after a change of the topic; -1 = by their keys. */
  int fixedPartition = -1;

  TestTopic(String name, int partitions) {
    this.name = name;
    this.partitions = Stream.<List<SinkRecord>>generate(ArrayList::new).limit(partitions).toList();
  }

  static SchemaBuilder fields() {
    return SchemaBuilder.struct().optional();
  }

  SinkRecord put(String docId, String user, long age) {
    return put(docId, new Struct(USER).put("name", user).put("age", age));
  }

  SinkRecord put(String docId, Struct document) {
    return send(docId, envelope(docId, document.schema(), document));
  }

  /** Sends a document that a snapshot has read at the feed's current end. */
  SinkRecord read(String docId, String user, long changedAt) {
    long end = seq;
    seq = changedAt - 1;
    SinkRecord record = put(docId, user, 1);
    ((Struct) record.value()).put("op", "r");
    record.headers().addLong("defradb.asOf", end);
    seq = end;
    return record;
  }

  /** Ends a snapshot at the feed's current end. The marker is partial if its feed is restored. */
  void endSnapshot(String coverage) {
    sendMarker("defradb.snapshot.end", coverage);
  }

  /** Appends the marker that begins a snapshot at the current position, a moment later. */
  void beginSnapshot(String coverage) {
    millis++;
    sendMarker("defradb.snapshot.begin", coverage);
  }

  private void sendMarker(String header, String coverage) {
    Headers headers = send("marker", null).headers();
    headers.addString(header, "feed=" + feed + " seq=" + seq + " " + coverage);
    if (feed.equals("restored")) {
      headers.addBoolean("defradb.partial", true);
    }
  }

  /** Describes the topic as its broker would. It has no transactions. */
  TopicEnds ends() {
    return new TopicEnds() {
      @Override
      public Map<Integer, Long> ends() {
        return IntStream.range(0, partitions.size())
            .boxed()
            .collect(Collectors.toMap(it -> it, it -> (long) partitions.get(it).size()));
      }

      @Override
      public Map<Integer, Long> beginnings() {
        return beginnings;
      }

      @Override
      public boolean mayHaveRecords(int partition, long from, long to) {
        return from < to;
      }
    };
  }

  void delete(String docId) {
    send(docId, envelope(docId, USER, null));
    send(docId, null);
  }

  void erase(String docId) {
    send(docId, envelope(docId, USER, null)).headers().addBoolean("defradb.erased", true);
    send(docId, null).headers().addBoolean("defradb.erased", true);
  }

  SinkRecord send(String docId, Object value) {
    int partition =
        fixedPartition >= 0 ? fixedPartition : Math.floorMod(docId.hashCode(), partitions.size());
    List<SinkRecord> records = partitions.get(partition);
    Schema schema = value instanceof Struct struct ? struct.schema() : null;
    var record =
        new SinkRecord(
            name,
            partition,
            null,
            Map.of("docID", docId),
            schema,
            value,
            records.size(),
            millis + appendDelayMillis,
            appendDelayMillis == 0 ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME);
    records.add(record);
    return record;
  }

  private Struct envelope(String docId, Schema fields, Struct after) {
    Schema envelope =
        SchemaBuilder.struct()
            .field("after", fields)
            .field("source", SOURCE)
            .field("op", Schema.STRING_SCHEMA)
            .field("ts_ms", Schema.INT64_SCHEMA)
            .build();
    Struct source =
        new Struct(SOURCE)
            .put("docID", docId)
            .put("feedId", feed)
            .put("seq", ++seq)
            .put("cid", "bafy" + seq);
    return new Struct(envelope)
        .put("after", after)
        .put("source", source)
        .put("op", after == null ? "d" : "u")
        .put("ts_ms", ++millis);
  }
}
