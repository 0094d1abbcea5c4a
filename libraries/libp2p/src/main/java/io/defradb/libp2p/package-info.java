/**
 * The libp2p networking stack, which connects peers over secured, multiplexed connections and runs
 * protocols such as gossipsub, bitswap and Kademlia. It handles bytes, peers and CIDs, and is
 * independent of documents. {@link io.defradb.libp2p.Libp2p} starts a peer with the usual
 * protocols; {@link io.defradb.libp2p.host.Host} is what protocols are written against. The
 * packages, from the bottom up: {@code address}, {@code protobuf}, {@code peer}, {@code transport}
 * (an ordered byte stream and its event loop), {@code multistream}, {@code security}, {@code
 * muxer}, {@code quic}, {@code host}, {@code protocol}, {@code portmap}. Only {@code transport} and
 * {@code quic} use Netty, and {@code portmap} has a thread for its requests to the router;
 * everything else is a state machine driven by bytes and time.
 */
@NullMarked
package io.defradb.libp2p;

import org.jspecify.annotations.NullMarked;
