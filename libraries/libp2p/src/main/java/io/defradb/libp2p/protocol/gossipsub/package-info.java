/**
 * Publish/subscribe over gossipsub 1.0 to 1.2, and floodsub for peers that support nothing newer.
 * Messages reach all subscribers of a topic over a mesh with few connections per peer. The entry
 * point is {@link io.defradb.libp2p.protocol.gossipsub.PubSub}, implemented by {@link
 * io.defradb.libp2p.protocol.gossipsub.GossipSub}.
 *
 * <p>{@code GossipRouter} and its parts make all decisions from received frames and time, without
 * access to streams or threads; {@code GossipSub} connects them to the host. Delivery is best
 * effort. The package does not interpret the messages.
 */
@NullMarked
package io.defradb.libp2p.protocol.gossipsub;

import org.jspecify.annotations.NullMarked;
