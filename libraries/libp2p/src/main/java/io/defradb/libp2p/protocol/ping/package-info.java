/**
 * The libp2p ping protocol: the peer echoes 32 bytes, any number of times per stream. The entry
 * point is {@link io.defradb.libp2p.protocol.ping.Ping}.
 */
@NullMarked
package io.defradb.libp2p.protocol.ping;

import org.jspecify.annotations.NullMarked;
