/**
 * Implements database transactions: snapshot reads, optimistic conflict detection and group commit.
 * Other packages write to the store directly only for maintenance, such as retention and derived
 * indexes.
 */
@NullMarked
package io.defradb.db.txn;

import org.jspecify.annotations.NullMarked;
