/**
 * Describes the state of a document to a node that cannot get its history, because retention has
 * cut it. The entry point is {@link io.defradb.db.summary.SummaryReader}.
 */
@NullMarked
package io.defradb.db.summary;

import org.jspecify.annotations.NullMarked;
