/**
 * Stores what a node remembers of evicted, cut and erased documents. The entry point is {@link
 * io.defradb.db.marker.Markers}.
 */
@NullMarked
package io.defradb.db.marker;

import org.jspecify.annotations.NullMarked;
