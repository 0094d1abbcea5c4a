/**
 * Finds the documents that differ between two Java nodes by range-based set reconciliation, at a
 * cost that grows with the difference. The entry points are {@link ExchangeProtocol} and {@link
 * CollectionComparison}.
 */
@NullMarked
package io.defradb.replication.protocol.headexchange;

import org.jspecify.annotations.NullMarked;
