package io.defradb.connect.iceberg;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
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
          .build();

  final String name;
  final List<List<SinkRecord>> partitions;
  String feed = "first";
  long seq;
  long millis;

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

  void delete(String docId) {
    send(docId, envelope(docId, USER, null));
    send(docId, null);
  }

  void erase(String docId) {
    send(docId, envelope(docId, USER, null)).headers().addBoolean("defradb.erased", true);
    send(docId, null).headers().addBoolean("defradb.erased", true);
  }

  SinkRecord send(String docId, Object value) {
    int partition = Math.floorMod(docId.hashCode(), partitions.size());
    List<SinkRecord> records = partitions.get(partition);
    Schema schema = value instanceof Struct struct ? struct.schema() : null;
    var record =
        new SinkRecord(
            name, partition, null, Map.of("docID", docId), schema, value, records.size());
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
