/**
 * Decides what a node forgets, and when. The entry point is {@link
 * io.defradb.db.retention.Retention}.
 *
 * <p>The subpackages are the steps. A stored {@code policy} selects old data, and the {@code
 * keeper} of another node confirms that it has them. {@code removal} deletes the data and leaves a
 * {@code marker}, and {@code reclaim} frees the disk space. A {@code summary} replaces a cut
 * history for a node that needs the document.
 */
@NullMarked
package io.defradb.db.retention;

import org.jspecify.annotations.NullMarked;
