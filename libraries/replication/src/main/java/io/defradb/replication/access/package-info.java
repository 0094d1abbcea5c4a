/**
 * Access control among peers: their identities ({@link
 * io.defradb.replication.access.PeerIdentities}) and the blocks they may read ({@link
 * io.defradb.replication.access.AccessCheckedBlocks}). The decisions themselves are made by {@code
 * acp}.
 */
@NullMarked
package io.defradb.replication.access;

import org.jspecify.annotations.NullMarked;
