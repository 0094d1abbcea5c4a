/**
 * The transactional document database: interfaces for transactions, and for reading, writing and
 * merging documents in them. No other package opens store transactions.
 */
@NullMarked
package io.defradb.db;

import org.jspecify.annotations.NullMarked;
