/**
 * Removes documents and commits from the store, without deciding which. The entry point is {@link
 * io.defradb.db.retention.removal.Removal}.
 */
@NullMarked
package io.defradb.db.retention.removal;

import org.jspecify.annotations.NullMarked;
