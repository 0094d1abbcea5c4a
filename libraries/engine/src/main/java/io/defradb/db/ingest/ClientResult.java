package io.defradb.db.ingest;

import io.defradb.error.ErrorCode;
import java.util.List;

/** The result of one write of a {@link ClientBatch}. */
public sealed interface ClientResult {
  /**
   * The write was applied.
   *
   * @param conflicts the fields that were left as they are, because they lack the expected value
   */
  record Applied(String docId, List<String> conflicts) implements ClientResult {
    public Applied {
      conflicts = List.copyOf(conflicts);
    }
  }

  /**
   * Nothing of the write was applied.
   *
   * @param code the name of an {@link ErrorCode}
   */
  record Rejected(String code, String message) implements ClientResult {}
}
