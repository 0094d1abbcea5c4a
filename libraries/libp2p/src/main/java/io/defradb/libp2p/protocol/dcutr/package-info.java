/**
 * Implements libp2p's DCUtR (direct connection upgrade through relay): two peers connected through
 * a relay dial each other simultaneously to punch holes in their NATs. The entry point is {@link
 * io.defradb.libp2p.protocol.dcutr.HolePunching}.
 */
@NullMarked
package io.defradb.libp2p.protocol.dcutr;

import org.jspecify.annotations.NullMarked;
