/**
 * Applies Merkle-CRDT blocks to documents: updates their stored records, the heads of their commit
 * histories, their index entries and the node's change log. Used for blocks written on this node
 * and for those received from peers. This package must not know where a block comes from.
 */
@NullMarked
package io.defradb.db.apply;

import org.jspecify.annotations.NullMarked;
