/**
 * Connects retention to other nodes: confirmations by keepers, late commits of cut documents, and
 * the return of evicted documents. The entry point is {@link NetworkRetention}.
 */
@NullMarked
package io.defradb.replication.job.retention;

import org.jspecify.annotations.NullMarked;
