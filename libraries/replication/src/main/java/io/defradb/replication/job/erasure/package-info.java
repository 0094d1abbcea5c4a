/**
 * Passes orders to erase documents, and their receipts, from node to node. The entry point is
 * {@link io.defradb.replication.job.erasure.ErasureExchange}.
 */
@NullMarked
package io.defradb.replication.job.erasure;

import org.jspecify.annotations.NullMarked;
