/**
 * Synchronizes documents on demand: queries all connected peers on a pub/sub topic, and fetches the
 * documents from the peers that have them. The entry point is {@link DocumentSync}. {@link
 * PeerHeads} and {@link SentCommits} ask one peer which commits it has. Must not depend on how
 * blocks are transferred.
 */
@NullMarked
package io.defradb.replication.protocol.docsync;

import org.jspecify.annotations.NullMarked;
