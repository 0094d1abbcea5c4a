package io.defradb.replication.gate.check;

import io.defradb.multiformats.Cid;
import org.jspecify.annotations.Nullable;

/**
 * Selects the documents of a peer with which a node compares its own. The peer limits them to the
 * node's view. Filters are JSON, and an empty string selects nothing.
 *
 * @param filter selects documents that the node may read
 * @param ownFilter selects further documents, whose newest commits the node has written
 * @param since leaves out the documents that have last changed before this commit, because the node
 *     has no markers of them; {@code null} = none
 */
public record CheckedSet(String filter, String ownFilter, @Nullable Cid since) {}
