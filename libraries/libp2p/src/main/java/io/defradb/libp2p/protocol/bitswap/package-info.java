/**
 * Bitswap 1.2, and older versions for peers that support nothing newer: fetches blocks by CID from
 * peers and serves them. The entry point is {@link
 * io.defradb.libp2p.protocol.bitswap.BlockExchange}, implemented by {@link
 * io.defradb.libp2p.protocol.bitswap.Bitswap}, which reads the served blocks from a {@link
 * io.defradb.libp2p.protocol.bitswap.BlockSource}.
 *
 * <p>{@code WantList} and {@code BlockServer} make all decisions from messages and time; the other
 * classes transfer data. The package neither stores blocks nor interprets them.
 */
@NullMarked
package io.defradb.libp2p.protocol.bitswap;

import org.jspecify.annotations.NullMarked;
