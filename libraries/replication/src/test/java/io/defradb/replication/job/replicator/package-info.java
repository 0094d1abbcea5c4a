/** Replicators between in-memory databases: partitions, restarts, failures, removal. */
@NullMarked
package io.defradb.replication.job.replicator;

import org.jspecify.annotations.NullMarked;
