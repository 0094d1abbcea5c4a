package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** The rows that a consumer has after it has applied a topic by the rules of the manual. */
final class TopicCopy {
  private record Row(String feed, long version, @Nullable Struct values) {}

  private final Map<String, Row> rows = new HashMap<>();
  private final List<String> ends = new ArrayList<>();

  /** Applies the records of a source with one collection and one shard. */
  TopicCopy(List<SourceRecord> records) {
    boolean isInSnapshot = false;
    for (SourceRecord record : records) {
      Header end = record.headers().lastWithName("defradb.snapshot.end");
      isInSnapshot |= record.headers().lastWithName("defradb.snapshot.begin") != null;
      if (end != null && isInSnapshot) {
        isInSnapshot = false;
        sweep((String) end.value());
      } else if (record.value() instanceof Struct event && event.schema().field("op") != null) {
        apply(event, record.headers().lastWithName("defradb.asOf"));
      }
    }
  }

  private void apply(Struct event, @Nullable Header asOf) {
    Struct source = event.getStruct("source");
    long version = asOf == null ? source.getInt64("seq") : (Long) asOf.value();
    var row = new Row(source.getString("feedId"), version, event.getStruct("after"));
    Row former = rows.put(source.getString("docID"), row);
    if (former != null && former.feed().equals(row.feed())) {
      assertThat(version).as("the version of %s", event).isGreaterThanOrEqualTo(former.version());
    }
  }

  private void sweep(String marker) {
    ends.add(marker);
    Map<String, String> fields = new HashMap<>();
    for (String field : marker.split(" ", -1)) {
      fields.put(field.split("=", 2)[0], field.split("=", 2)[1]);
    }
    List<String> continued = List.of(fields.get("continues").split(",", -1));
    long seq = Long.parseLong(fields.get("seq"));
    if (fields.get("complete").equals("true")) {
      rows.values()
          .removeIf(row ->
              continued.contains(row.feed())
                  || (row.feed().equals(fields.get("feed")) && row.version() < seq));
    }
  }

  /** Returns the values of a field in the rows whose schema has it, sorted. */
  List<String> column(String field) {
    return rows.values().stream()
        .map(Row::values)
        .filter(values -> values != null && values.schema().field(field) != null)
        .map(values -> String.valueOf(values.get(field)))
        .sorted()
        .toList();
  }

  /** Returns the headers of the markers that have ended snapshots. */
  List<String> ends() {
    return ends;
  }
}
