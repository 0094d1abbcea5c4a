/** Replicators between in-memory databases: partitions, restarts, failures, removal. */
@NullMarked
package io.defradb.replication.replicator;

import org.jspecify.annotations.NullMarked;
