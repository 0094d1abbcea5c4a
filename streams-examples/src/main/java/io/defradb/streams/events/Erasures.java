package io.defradb.streams.events;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Recognizes the records with which the source connector erases a document, and removes the
 * document's state.
 */
public final class Erasures {
  /** The header of the delete and of its tombstone. Compaction may leave only the tombstone. */
  public static final String HEADER = "defradb.erased";

  private Erasures() {}

  public static boolean isMarked(Headers headers) {
    return headers.lastHeader(HEADER) != null;
  }

  /** Deletes the entries whose keys begin with the DocID and a slash. */
  public static void remove(KeyValueStore<String, ?> store, String docId) {
    try (var entries = store.prefixScan(docId + "/", new StringSerializer())) {
      entries.forEachRemaining(entry -> store.delete(entry.key));
    }
  }
}
