/**
 * Derives the next description from a file, and makes a database conform to a description. Start at
 * {@link io.defradb.fleet.rollout.Rollout}.
 */
@NullMarked
package io.defradb.fleet.rollout;

import org.jspecify.annotations.NullMarked;
