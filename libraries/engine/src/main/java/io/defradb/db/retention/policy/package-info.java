/**
 * Stores the retention policies of collections, and their progress. The entry point is {@link
 * io.defradb.db.retention.policy.RetentionRecords}.
 */
@NullMarked
package io.defradb.db.retention.policy;

import org.jspecify.annotations.NullMarked;
