/**
 * Replication between DefraDB nodes: replicators, subscriptions to collections and documents, and
 * pending pushes. The entry point is {@link io.defradb.replication.Replication}, whose methods use
 * plain texts, so that callers do not depend on libp2p. Must not depend on HTTP or GraphQL.
 */
@NullMarked
package io.defradb.replication;

import org.jspecify.annotations.NullMarked;
