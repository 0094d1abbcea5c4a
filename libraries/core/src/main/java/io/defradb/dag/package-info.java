/**
 * The blocks of the Merkle DAG: deltas with links, heads and signatures, and encryption blocks.
 * This package encodes and verifies them; it does not store them.
 */
@NullMarked
package io.defradb.dag;

import org.jspecify.annotations.NullMarked;
