/**
 * The index from a block's CID to the record of the log that stores it. The entry points are {@link
 * io.defradb.db.location.BlockIndex} for writers and {@link io.defradb.db.location.BlockFinder} for
 * readers. The format is in {@code docs/formats/block-index.md}.
 */
@NullMarked
package io.defradb.db.location;

import org.jspecify.annotations.NullMarked;
