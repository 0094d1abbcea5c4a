package io.defradb.interop.operations;

import java.util.Locale;
import org.apache.iceberg.catalog.TableIdentifier;

/** A collection with its topic and its table. */
enum Dataset {
  /** The source publishes all documents, so its snapshots are complete. */
  CUSTOMER("Customer"),
  /** The source publishes the documents from {@link #FILTERED_LEVEL} on. */
  TICKET("Ticket"),
  /** The source publishes the documents that their owner has shared with it. */
  BOOK("Book");

  /** The lowest level of a ticket that matches the source's filter. */
  static final int FILTERED_LEVEL = 50;

  final String collection;

  Dataset(String collection) {
    this.collection = collection;
  }

  String topic() {
    return "defradb." + collection;
  }

  TableIdentifier table() {
    return TableIdentifier.of("lake", collection.toLowerCase(Locale.ROOT));
  }
}
