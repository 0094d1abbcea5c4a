package io.defradb.cli.rows;

import java.io.IOException;

/** Writes documents to a file, one at a time. */
public interface RowSink {
  /**
   * Writes a document.
   *
   * @param document an object of JSON input
   */
  void write(Object document) throws IOException;

  /** Writes what follows the last document. */
  void finish() throws IOException;
}
