package io.defradb.simulation.lake;

import io.defradb.document.DocId;
import io.defradb.simulation.worker.Broker;
import io.defradb.simulation.world.Ledger;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;

/** Describes the records of the topics for traces. */
final class Events {
  private static final Set<String> SHOWN_HEADERS =
      Set.of("asOf", "erased", "partial", "snapshot.begin", "snapshot.end");

  private Events() {}

  static String describe(SinkRecord record) {
    var line = new StringJoiner(" ");
    line.add(record.topic() + "-" + record.kafkaPartition() + "@" + record.kafkaOffset());
    line.add(Ledger.brief(new DocId(Broker.docId(record))));
    if (record.value() instanceof Struct event) {
      Struct source = event.getStruct("source");
      line.add(event.getString("op") + " " + source.get("feedId") + ":" + source.get("seq"));
      line.add(String.valueOf(event.get("after")));
    }
    for (Header header : record.headers()) {
      String name = header.key().replace("defradb.", "");
      if (SHOWN_HEADERS.contains(name)) {
        line.add(name + "=" + header.value());
      }
    }
    return line.toString();
  }
}
