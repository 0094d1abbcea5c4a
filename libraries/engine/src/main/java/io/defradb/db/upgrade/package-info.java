/**
 * Checks the on-disk format version of the database's key-value store, and upgrades older stores.
 * The entry point is {@link io.defradb.db.upgrade.StoreFormat}. Each change of stored bytes gets a
 * constant of {@link io.defradb.db.upgrade.FormatVersion}.
 */
@NullMarked
package io.defradb.db.upgrade;

import org.jspecify.annotations.NullMarked;
