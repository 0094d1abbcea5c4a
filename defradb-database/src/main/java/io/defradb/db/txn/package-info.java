/**
 * Implements database transactions: snapshot reads, optimistic conflict detection and group commit.
 * No other package writes to the store.
 */
@NullMarked
package io.defradb.db.txn;

import org.jspecify.annotations.NullMarked;
