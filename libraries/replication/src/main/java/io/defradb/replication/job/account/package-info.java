/**
 * Computes which accepted writes are pending or withheld. The entry point is {@link
 * io.defradb.replication.job.account.Accounting}.
 */
@NullMarked
package io.defradb.replication.job.account;

import org.jspecify.annotations.NullMarked;
