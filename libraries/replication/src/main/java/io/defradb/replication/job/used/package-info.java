/**
 * Subscribes to the documents that this node has read or written last. The entry point is {@link
 * io.defradb.replication.job.used.UsedDocuments}.
 */
@NullMarked
package io.defradb.replication.job.used;

import org.jspecify.annotations.NullMarked;
