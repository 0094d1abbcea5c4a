/**
 * Range-based set reconciliation of document heads between nodes of this project: finds the
 * documents that differ at a cost that grows with the difference, and fetches what either side
 * lacks. The entry point is {@link io.defradb.replication.headexchange.HeadExchange}.
 */
@NullMarked
package io.defradb.replication.headexchange;

import org.jspecify.annotations.NullMarked;
