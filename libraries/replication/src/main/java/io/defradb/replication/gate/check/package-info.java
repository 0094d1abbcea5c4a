/**
 * Reads what this node holds of a collection, for a check against a peer. The entry point is {@link
 * CheckReader}, which responds within the peer's view.
 */
@NullMarked
package io.defradb.replication.gate.check;

import org.jspecify.annotations.NullMarked;
