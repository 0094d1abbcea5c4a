/**
 * Defines {@link io.defradb.db.policy.RetentionPolicy}, which is public API under this name. {@code
 * db.retention} stores and applies the policies.
 */
@NullMarked
package io.defradb.db.policy;

import org.jspecify.annotations.NullMarked;
