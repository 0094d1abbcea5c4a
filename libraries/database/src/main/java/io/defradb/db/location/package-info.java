/**
 * The index from a block's CID to its location in the node's change log. The newest locations are
 * in memory, the others in a column family that is written in bulk. The entry point is {@link
 * io.defradb.db.location.BlockLocationIndex}. This package must not know the content of blocks.
 */
@NullMarked
package io.defradb.db.location;

import org.jspecify.annotations.NullMarked;
