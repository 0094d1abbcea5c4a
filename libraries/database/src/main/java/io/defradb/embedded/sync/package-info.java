/**
 * The API with which an embedded database syncs with nodes and other embedded databases. The entry
 * point is {@link io.defradb.embedded.sync.SyncBuilder}.
 */
@NullMarked
package io.defradb.embedded.sync;

import org.jspecify.annotations.NullMarked;
