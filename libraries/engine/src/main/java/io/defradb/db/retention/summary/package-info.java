/**
 * Describes the state of a document to a node that cannot get its history, because retention has
 * cut it. The entry point is {@link io.defradb.db.retention.summary.SummaryReader}.
 */
@NullMarked
package io.defradb.db.retention.summary;

import org.jspecify.annotations.NullMarked;
