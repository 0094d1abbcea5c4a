/**
 * Keeps an Iceberg table equal to a collection: commits batches of changes exactly once, and
 * compacts, expires and erases. Several writers may share a table. The entry point is {@link
 * io.defradb.connect.iceberg.table.CurrentStateTable}.
 */
@NullMarked
package io.defradb.connect.iceberg.table;

import org.jspecify.annotations.NullMarked;
