package io.defradb.connect.source;

import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.source.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Ends Kafka transactions if the connector defines their boundaries, and otherwise does nothing.
 */
record KafkaTransactions(SourceTaskContext context) {
  /**
   * Ends a Kafka transaction. With {@code transaction.boundary=connector} it contains one
   * transaction of the node.
   */
  void endTransaction(SourceRecord last) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null) {
      transactions.commitTransaction(last);
    }
  }

  /**
   * Ends a Kafka transaction for all records of a poll that belong to no transaction of the node.
   */
  void endBatch(List<SourceRecord> records) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null && !records.isEmpty()) {
      transactions.commitTransaction();
    }
  }
}
