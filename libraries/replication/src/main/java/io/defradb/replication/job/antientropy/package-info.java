/**
 * Compares this node's documents with those of connected peers periodically, and fetches what
 * either side lacks. The entry point is {@link HeadExchange}; {@link SubscribedDocumentSync} serves
 * peers without its protocol.
 */
@NullMarked
package io.defradb.replication.job.antientropy;

import org.jspecify.annotations.NullMarked;
