/** Tests the files of a node's store: damage, eviction and erasure. */
@NullMarked
package io.defradb.node.store;

import org.jspecify.annotations.NullMarked;
