/**
 * The yamux 1.0.0 stream multiplexer in its libp2p variant (yamux specification). The entry point
 * is {@link io.defradb.libp2p.muxer.yamux.Yamux}.
 */
@NullMarked
package io.defradb.libp2p.muxer.yamux;

import org.jspecify.annotations.NullMarked;
