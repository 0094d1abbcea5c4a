/**
 * Confirms to other nodes that this node keeps their documents. The entry point is {@link
 * io.defradb.db.retention.keeper.Keeper}.
 */
@NullMarked
package io.defradb.db.retention.keeper;

import org.jspecify.annotations.NullMarked;
