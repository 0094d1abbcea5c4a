/**
 * Implements local document writes: converts changes to Merkle-CRDT blocks, and applies them to the
 * document's state, heads and indexes and to the node's change log.
 */
@NullMarked
package io.defradb.db.write;

import org.jspecify.annotations.NullMarked;
