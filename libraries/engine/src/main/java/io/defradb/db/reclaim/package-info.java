/**
 * Deletes what removed documents and collections have left in the store, and frees their disk
 * space. The entry point is {@link io.defradb.db.reclaim.Reclaimer}.
 */
@NullMarked
package io.defradb.db.reclaim;

import org.jspecify.annotations.NullMarked;
