package io.defradb.quickstart;

/**
 * Constants for the names of the quickstart's Kafka topics, consumer group and connectors. The
 * files in {@code config} use the same names.
 */
final class Names {
  static final String RECORDS_TOPIC = "airports";
  static final String EVENTS_TOPIC = "defradb.Airport";
  static final String LAKE_GROUP = "defradb-lake";
  static final String SINK = "airports-sink";
  static final String SOURCE = "airports-source";

  private Names() {}
}
