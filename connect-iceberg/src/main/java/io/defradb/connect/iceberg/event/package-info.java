/**
 * Reads the change events of the DefraDB source connector from sink records. The entry point is
 * {@link io.defradb.connect.iceberg.event.ChangeEvents}.
 */
@NullMarked
package io.defradb.connect.iceberg.event;

import org.jspecify.annotations.NullMarked;
