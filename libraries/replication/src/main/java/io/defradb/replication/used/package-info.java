/**
 * Subscribes to the documents that this node has read or written last. The entry point is {@link
 * io.defradb.replication.used.UsedDocuments}.
 */
@NullMarked
package io.defradb.replication.used;

import org.jspecify.annotations.NullMarked;
