/**
 * Confirms to other nodes that this node keeps their documents. The entry point is {@link
 * io.defradb.db.keeper.Keeper}.
 */
@NullMarked
package io.defradb.db.keeper;

import org.jspecify.annotations.NullMarked;
