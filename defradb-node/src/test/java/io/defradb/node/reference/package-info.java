/** Compares this node with the Go node, and runs both together. */
@NullMarked
package io.defradb.node.reference;

import org.jspecify.annotations.NullMarked;
