/**
 * Takes the documents of a store that was restored from a backup back to an earlier point. The
 * entry point is {@link io.defradb.db.restore.Rollback}.
 */
@NullMarked
package io.defradb.db.restore;

import org.jspecify.annotations.NullMarked;
