/**
 * The IDs, keys and signed records of libp2p peers, and the store of their addresses. The main
 * types are {@link io.defradb.libp2p.peer.PeerId} and {@link io.defradb.libp2p.peer.PeerStore}.
 */
@NullMarked
package io.defradb.libp2p.peer;

import org.jspecify.annotations.NullMarked;
