package io.defradb.cli.load;

import java.io.IOException;

/** Reads the documents of a node, with which an import compares its file. */
@FunctionalInterface
public interface StoredRows {
  /** Passes all documents of a collection that the caller may read to a visitor. */
  void read(String collection, Visitor visitor) throws IOException;

  /** Receives documents. */
  @FunctionalInterface
  interface Visitor {
    void visit(StoredRow document) throws IOException;
  }
}
