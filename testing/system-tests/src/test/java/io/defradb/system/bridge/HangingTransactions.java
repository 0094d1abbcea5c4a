package io.defradb.system.bridge;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Finds transactions that a broker considers ended although it never wrote their markers. This
 * happens if a broker dies between the decision to commit and the markers: after its restart it
 * skips them, because its own partitions have no leader for a moment (KAFKA-20734, in 4.3.1).
 * Consumers with {@code read_committed} stop at such a transaction, and a worker that reads its
 * offsets never starts.
 */
final class HangingTransactions implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Set<TransactionState> ENDING =
      Set.of(TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT);

  private final Admin admin;

  private HangingTransactions(String brokers) {
    this.admin = Admin.create(Map.of("bootstrap.servers", brokers));
  }

  /**
   * Aborts transactions that the broker has left open permanently, like an operator. The worker is
   * stopped first, because one that considers the transaction committed would continue after it.
   * The source then sends the records again. Call it after each kill of the broker.
   *
   * @return whether there was such a transaction
   */
  static boolean end(TestCluster testCluster) throws Exception {
    try (var transactions = new HangingTransactions(testCluster.settings.kafkaAddress())) {
      List<AbortTransactionSpec> hanging = transactions.find();
      if (hanging.isEmpty()) {
        return false;
      }
      testCluster.killWorker();
      transactions.abort(hanging);
      testCluster.startWorker();
      return true;
    }
  }

  /**
   * Returns the hanging transactions, as soon as the result is certain. Waits for transactions
   * whose producer or coordinator is still active.
   */
  private List<AbortTransactionSpec> find() throws Exception {
    try {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions() // coordinators are being loaded
          .until(() -> !hasAny(ENDING) && look().isEmpty());
      return List.of();
    } catch (ConditionTimeoutException e) {
      return await().ignoreExceptions().until(this::look, open -> true);
    }
  }

  /** Aborts the transactions. Their producers must have stopped. */
  private void abort(List<AbortTransactionSpec> hanging) throws Exception {
    for (AbortTransactionSpec one : hanging) {
      admin.abortTransaction(one).all().get();
    }
  }

  private boolean hasAny(Set<TransactionState> states) throws Exception {
    return transactions().stream().anyMatch(transaction -> states.contains(transaction.state()));
  }

  private Collection<TransactionListing> transactions() throws Exception {
    return admin.listTransactions().all().get();
  }

  private List<AbortTransactionSpec> look() throws Exception {
    Set<Long> atWork =
        transactions().stream()
            .filter(transaction ->
                transaction.state() == TransactionState.ONGOING
                    || ENDING.contains(transaction.state()))
            .map(TransactionListing::producerId)
            .collect(Collectors.toSet());
    List<AbortTransactionSpec> open = new ArrayList<>();
    admin
        .describeProducers(partitions())
        .all()
        .get()
        .forEach((partition, state) ->
            state.activeProducers().stream()
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .filter(producer -> !atWork.contains(producer.producerId()))
                .map(producer ->
                    new AbortTransactionSpec(
                        partition,
                        producer.producerId(),
                        (short) producer.producerEpoch(),
                        producer.coordinatorEpoch().orElse(0)))
                .forEach(open::add));
    return open;
  }

  private List<TopicPartition> partitions() throws ExecutionException, InterruptedException {
    Set<String> topics = admin.listTopics().names().get();
    List<TopicPartition> partitions = new ArrayList<>();
    admin
        .describeTopics(topics)
        .allTopicNames()
        .get()
        .forEach((name, topic) ->
            topic
                .partitions()
                .forEach(
                    partition -> partitions.add(new TopicPartition(name, partition.partition()))));
    return partitions;
  }

  @Override
  public void close() {
    admin.close();
  }
}
