package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Publications;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.schema.CollectionVersion;
import java.util.Comparator;
import java.util.List;

/**
 * States whether a source connector of a node has published an erasure in a topic.
 *
 * @param obstacle the setting because of which the erasure may miss its keys; empty = none
 */
public record TopicReceipt(String connector, String topic, String obstacle, boolean isSettled) {

  /** Returns the topics of this node for a stored order, the unsettled topics first. */
  static List<TopicReceipt> of(Transaction transaction, ErasureOrder order) {
    long appliedSeq =
        new ErasureRecords(transaction.local()).appliedSeq(order.id()).orElse(Long.MAX_VALUE);
    return Publications.of(transaction.local(), collectionName(transaction, order)).stream()
        .filter(it -> !it.isReleased())
        .map(it ->
            new TopicReceipt(it.connector(), it.topic(), it.obstacle(), it.hasErased(appliedSeq)))
        .sorted(Comparator.comparing(TopicReceipt::isSettled))
        .toList();
  }

  /** Returns the name under which this node's connectors read the collection of an order. */
  static String collectionName(Transaction transaction, ErasureOrder order) {
    return transaction
        .catalog()
        .activeById(order.collectionId())
        .map(CollectionVersion::name)
        .orElse(order.collection());
  }

  /** Returns why the order waits for the topic, with the remedy; empty if it does not wait. */
  String detail() {
    if (isSettled) {
      return "";
    }
    String cause =
        obstacle.isEmpty()
            ? "the connector has not published the erasure in this topic, or has changed its key converter or routing since the documents were sent. Run it, or remove"
            : "the erasure may miss the keys of the documents, because the connector has used "
                + obstacle
                + ". Remove";
    return cause
        + " the records yourself and confirm that with DELETE /api/v0/changes/consumers/"
        + connector;
  }

  void write(ByteSink out) {
    out.text(connector).text(topic).text(obstacle).bool(isSettled);
  }

  static TopicReceipt read(ByteSource in) {
    return new TopicReceipt(in.text(), in.text(), in.text(), in.bool());
  }
}
