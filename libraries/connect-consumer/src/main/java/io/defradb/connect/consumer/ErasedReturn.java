package io.defradb.connect.consumer;

/** Words the warning of all writers for a document that the source sends after its erasure. */
public final class ErasedReturn {
  private ErasedReturn() {}

  /** Returns the warning for one of the ignored documents of a table. */
  public static String warning(String table, String docId) {
    return ("The erased document %s was sent again, and %s ignores it. If the node was restored or"
            + " replaced and has the document, erase it there, too")
        .formatted(docId, table);
  }
}
