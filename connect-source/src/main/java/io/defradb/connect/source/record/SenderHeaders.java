package io.defradb.connect.source.record;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.settings.SourceSettings;
import org.apache.kafka.connect.header.ConnectHeaders;

/**
 * Adds the headers that describe a record's feed and its sender.
 *
 * @param task number of the task within the connector
 * @param isFeedPartial whether the node has evicted entries of the feed, or was restored
 */
record SenderHeaders(SourceSettings settings, String task, boolean isFeedPartial) {
  /** The header of events from a feed that may lack documents of earlier feeds. */
  private static final String PARTIAL = "defradb.partial";

  /** The header with the group's name, in topics whose events can come from several feeds. */
  private static final String GROUP = "defradb.group";

  /** The prefix of Debezium's headers that identify a record's sender. */
  private static final String CONTEXT = "__debezium.context.";

  void addTo(ConnectHeaders headers, SourceOffset offset) {
    if (isFeedPartial || offset.lineage().derivedFeeds().generation(offset.feedId()) > 0) {
      headers.addBoolean(PARTIAL, true);
    }
    if (settings.isOneOfMany() || offset.lineage().isTranslated()) {
      headers.addString(GROUP, settings.group());
    }
    if (settings.eventFormat().areHeadersExtended()) {
      headers.addString(CONTEXT + "connectorLogicalName", settings.topicPrefix());
      headers.addString(CONTEXT + "connectorName", settings.name());
      headers.addString(CONTEXT + "taskId", task);
    }
  }
}
