package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;

/**
 * A libp2p pubsub message as delivered to validators and subscribers after its signature was
 * verified: topic, payload, author and forwarding peer.
 *
 * @param author the peer that created and signed it
 * @param sender the connected peer that sent it, which may have forwarded it
 */
@PublicApi
public record TopicMessage(String topic, Bytes data, PeerId author, PeerId sender) {}
