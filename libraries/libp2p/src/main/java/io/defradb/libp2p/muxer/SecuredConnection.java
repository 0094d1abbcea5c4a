package io.defradb.libp2p.muxer;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.Link;
import java.util.function.Function;

/**
 * A libp2p connection after its security handshake: the transport connection, the authenticated
 * peer ID, and a factory for the stream multiplexer, which has not started yet.
 *
 * @param muxer creates the multiplexer of its streams; call it once, on the link's event loop
 */
@PublicApi
public record SecuredConnection(Link link, PeerId peer, Function<Muxer.Listener, Muxer> muxer) {}
