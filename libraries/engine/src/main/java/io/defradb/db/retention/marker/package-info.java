/**
 * Stores what a node remembers of evicted, cut and erased documents. The entry point is {@link
 * io.defradb.db.retention.marker.Markers}.
 */
@NullMarked
package io.defradb.db.retention.marker;

import org.jspecify.annotations.NullMarked;
