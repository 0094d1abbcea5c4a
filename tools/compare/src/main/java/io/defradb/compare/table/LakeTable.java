package io.defradb.compare.table;

import io.defradb.compare.row.Row;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** The copy of one collection that a writer keeps behind Kafka. The table need not exist yet. */
public interface LakeTable {
  String name();

  /** Returns the longest time for which the writer collects changes. */
  Duration commitInterval();

  /** Returns a string that changes with the rows. Reading it is cheap. */
  String version() throws IOException;

  /**
   * Opens the current version.
   *
   * @param documents the schemas whose fields are compared; empty = no values
   */
  Reading open(List<Schema> documents) throws IOException;

  /** One version of a table. */
  interface Reading extends Closeable {
    boolean exists();

    /** Returns a string that is equal for two readings only if their hashes can be compared. */
    String layout();

    /** Returns the compared columns, in the order of the hashes. The table may lack some. */
    List<String> columns();

    /** Returns the columns that belong neither to a compared field nor to the writer. */
    List<String> otherColumns();

    /** Passes on the rows of the selected DocIDs that a reader of the table sees, in any order. */
    void scan(Predicate<String> docIds, Consumer<Row> rows) throws IOException;

    /** Returns the hashes of the rows that the writer would make of these documents. */
    List<long[]> hashes(List<Struct> documents) throws IOException;
  }
}
