/**
 * Proves the identities of nodes to each other, see {@link
 * io.defradb.replication.access.PeerIdentities}.
 */
@NullMarked
package io.defradb.replication.access;

import org.jspecify.annotations.NullMarked;
