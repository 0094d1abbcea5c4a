/**
 * Unary calls between peers: gRPC over HTTP/2, with one libp2p stream per peer and direction.
 * {@link RpcClient} sends requests, {@link RpcServer} handles them. The package does not interpret
 * messages. All work for a stream runs on its event loop.
 */
@NullMarked
package io.defradb.replication.protocol.rpc;

import org.jspecify.annotations.NullMarked;
