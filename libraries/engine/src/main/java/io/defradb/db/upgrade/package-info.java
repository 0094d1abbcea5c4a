/**
 * Checks the on-disk format version of the database's key-value store, and upgrades older stores.
 * The entry point is {@link io.defradb.db.upgrade.StoreFormat}. For a new format, add a {@link
 * io.defradb.db.upgrade.FormatStep} at the end of its list.
 */
@NullMarked
package io.defradb.db.upgrade;

import org.jspecify.annotations.NullMarked;
