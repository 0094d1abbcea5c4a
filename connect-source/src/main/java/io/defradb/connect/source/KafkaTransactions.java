package io.defradb.connect.source;

import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.source.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Ends Kafka transactions if the connector defines their boundaries, and otherwise does nothing.
 */
final class KafkaTransactions {
  private final SourceTaskContext context;
  private @Nullable SourceRecord lastEnd;

  KafkaTransactions(SourceTaskContext context) {
    this.context = context;
  }

  /** Returns whether the connector defines the boundaries, and has set none after these records. */
  boolean mayStayOpen(List<SourceRecord> records) {
    return context.transactionContext() != null
        && !records.isEmpty()
        && !records.get(records.size() - 1).equals(lastEnd);
  }

  /**
   * Ends a Kafka transaction. With {@code transaction.boundary=connector} it contains one
   * transaction of the node.
   */
  void endTransaction(SourceRecord last) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null) {
      transactions.commitTransaction(last);
      lastEnd = last;
    }
  }

  /**
   * Ends a Kafka transaction for all records of a poll that belong to no transaction of the node.
   */
  void endBatch(List<SourceRecord> records) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null && !records.isEmpty()) {
      transactions.commitTransaction();
      lastEnd = records.get(records.size() - 1);
    }
  }
}
