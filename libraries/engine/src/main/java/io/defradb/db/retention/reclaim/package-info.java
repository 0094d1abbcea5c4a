/**
 * Deletes what removed documents and collections have left in the store, and frees their disk
 * space. The entry point is {@link io.defradb.db.retention.reclaim.Reclaimer}.
 */
@NullMarked
package io.defradb.db.retention.reclaim;

import org.jspecify.annotations.NullMarked;
