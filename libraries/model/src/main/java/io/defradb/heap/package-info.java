/**
 * Memory limits of a node, derived from its heap size, and the shared memory budget of its
 * requests.
 */
@NullMarked
package io.defradb.heap;

import org.jspecify.annotations.NullMarked;
