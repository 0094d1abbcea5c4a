/**
 * Defines and stores the retention policies of collections. The entry point is {@link
 * io.defradb.db.policy.RetentionPolicy}.
 */
@NullMarked
package io.defradb.db.policy;

import org.jspecify.annotations.NullMarked;
