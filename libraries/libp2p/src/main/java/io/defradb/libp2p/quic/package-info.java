/**
 * The QUIC transport (RFC 9000, libp2p QUIC specification), based on Netty's codec. QUIC itself
 * authenticates the peers by TLS 1.3 and multiplexes streams. The entry point is {@link
 * io.defradb.libp2p.quic.QuicTransport}.
 */
@NullMarked
package io.defradb.libp2p.quic;

import org.jspecify.annotations.NullMarked;
