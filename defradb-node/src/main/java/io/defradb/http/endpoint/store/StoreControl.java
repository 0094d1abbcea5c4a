package io.defradb.http.endpoint.store;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.db.verify.Observer;
import io.defradb.json.SchemaKeywords;
import java.util.concurrent.CompletionStage;

/** The interface through which HTTP endpoints maintain the node's store. Thread-safe. */
public interface StoreControl {
  /**
   * The progress of a key rotation.
   *
   * @param state {@code encrypting}, {@code compacting} or {@code done}
   * @param values encrypted again since the rotation or the node started
   * @param blockingReason why the last attempt has failed; empty if it has not
   */
  record Rotation(
      @SchemaKeywords("{\"enum\":[\"encrypting\",\"compacting\",\"done\"]}") String state,
      boolean isOldKeyNeeded,
      long values,
      @JsonProperty("obstacle") String blockingReason) {}

  /** Begins a key rotation, unless one is unfinished. Throws UNSUPPORTED without encryption. */
  void rotateKey();

  /** Returns the progress of the latest rotation. Throws UNSUPPORTED without encryption. */
  Rotation rotation();

  /**
   * Begins a check of the store on a thread of its own. Throws BUSY while another check runs.
   *
   * @param bytesPerSecond 0 = no limit
   * @return completes when the check has ended
   */
  CompletionStage<Void> verify(Observer observer, long bytesPerSecond);
}
