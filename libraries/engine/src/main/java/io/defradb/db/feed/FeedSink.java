package io.defradb.db.feed;

import io.defradb.document.JsonWriter;

/**
 * A callback that receives change feed entries as JSON and signals backpressure when it is full.
 */
public interface FeedSink {
  /** Receives one JSON value, which is valid until the call returns. */
  void accept(long seq, JsonWriter json);

  /** Returns whether the reader should pause. */
  boolean isFull();
}
