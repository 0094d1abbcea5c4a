/** Runs whole systems with random operations and failures. A seed determines each run. */
@NullMarked
package io.defradb.simulation;

import org.jspecify.annotations.NullMarked;
