/**
 * Benchmarks of the libp2p stack: {@link io.defradb.benchmarks.peer.StreamRate} measures the
 * throughput of one stream, {@link io.defradb.benchmarks.peer.PeerMemory} the memory of connected
 * peers.
 */
@NullMarked
package io.defradb.benchmarks.peer;

import org.jspecify.annotations.NullMarked;
