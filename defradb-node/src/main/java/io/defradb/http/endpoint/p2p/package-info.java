/**
 * HTTP endpoints below {@code /api/v0/p2p}, which configure and inspect peer-to-peer replication:
 * peer information, subscriptions and push targets (replicators). Entry point: {@link
 * io.defradb.http.endpoint.p2p.P2pEndpoints}. The package uses {@code replication}, whose API
 * consists of plain texts, and does not depend on libp2p.
 */
@NullMarked
package io.defradb.http.endpoint.p2p;

import org.jspecify.annotations.NullMarked;
