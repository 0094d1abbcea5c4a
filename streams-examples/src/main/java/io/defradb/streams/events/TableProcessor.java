package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.streams.guard.Safeguards;
import io.defradb.streams.guard.StoredValues;
import java.time.Duration;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * Guards one partition of a {@link DocumentTable}. It consumes the notices, checks each event
 * before the table gets it, and adds the deletes of sweeps.
 */
final class TableProcessor extends ContextualFixedKeyProcessor<String, JsonNode, JsonNode> {
  static final String NAME = "table-guard";

  private final String events;
  private final String table;
  private @Nullable Guards guards;

  private record Guards(FeedCheck feeds, EncodingCheck encodings, Sweeper sweeper) {}

  /** Creates the processor for the topic {@code events} and the store {@code table}. */
  TableProcessor(String events, String table) {
    this.events = events;
    this.table = table;
  }

  @Override
  public void init(FixedKeyProcessorContext<String, JsonNode> context) {
    super.init(context);
    Safeguards safeguards = Safeguards.of(context);
    if (safeguards != null) {
      var values = new StoredValues(context, NAME);
      var rows = new TableRows(context, table);
      var feeds = new FeedCheck(safeguards.rows(), values, rows);
      var sweeper = new Sweeper(events, context, safeguards, values, rows);
      guards = new Guards(feeds, new EncodingCheck(safeguards.rows(), values), sweeper);
      context.schedule(
          Duration.ofSeconds(1),
          PunctuationType.WALL_CLOCK_TIME,
          now -> {
            feeds.removeReplacedRows();
            sweeper.step(now);
          });
    }
  }

  @Override
  public void process(FixedKeyRecord<String, JsonNode> record) {
    Notice notice = Notice.of(record.value());
    if (notice == null && accepts(record)) {
      context().forward(record);
    } else if (notice != null && guards != null) {
      guards.feeds().note(notice.feed(), notice.millis());
      guards.encodings().note(notice);
      guards.sweeper().note(notice);
    }
  }

  private boolean accepts(FixedKeyRecord<String, JsonNode> record) {
    JsonNode value = record.value();
    ChangeEvent event = ChangeEvent.parse(value);
    if (guards == null || event.isDelete()) {
      return true;
    }
    if (!EventHeadersProcessor.isPartial(record.headers())) {
      // A feed can return in a partition that has seen no other feed, and so sends no notice.
      guards.feeds().note(event.feedId(), event.millis());
    }
    if (!guards.feeds().accepts(event)) {
      return false;
    }
    guards.encodings().check(event.docId(), value);
    return true;
  }
}
