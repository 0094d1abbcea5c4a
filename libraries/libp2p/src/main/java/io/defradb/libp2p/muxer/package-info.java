/**
 * The interfaces and resource limits of libp2p stream multiplexers, which carry many streams over
 * one connection. Hosts use the interface {@link io.defradb.libp2p.muxer.Muxer}; each
 * implementation has its own subpackage. Everything runs on the pipe's event loop.
 */
@NullMarked
package io.defradb.libp2p.muxer;

import org.jspecify.annotations.NullMarked;
