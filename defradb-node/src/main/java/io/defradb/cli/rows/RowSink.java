package io.defradb.cli.rows;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes documents to a file, one at a time. */
public interface RowSink {
  /**
   * Writes a document.
   *
   * @param values JSON input, one for each field
   */
  void write(List<@Nullable Object> values) throws IOException;

  /** Writes what follows the last document. */
  void finish() throws IOException;
}
