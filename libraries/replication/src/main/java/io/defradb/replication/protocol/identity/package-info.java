/**
 * Establishes who a peer is. {@link PeerIdentities} proves the identities of nodes to each other.
 * {@link ClonedPeers} detects two running nodes that use one peer key, such as devices made from
 * one image; see {@code docs/formats/instance.md}.
 */
@NullMarked
package io.defradb.replication.protocol.identity;

import org.jspecify.annotations.NullMarked;
