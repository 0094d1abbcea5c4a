/**
 * Decides what a node forgets, and when. The entry point is {@link
 * io.defradb.db.retention.Retention}.
 */
@NullMarked
package io.defradb.db.retention;

import org.jspecify.annotations.NullMarked;
