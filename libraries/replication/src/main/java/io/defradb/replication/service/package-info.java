/**
 * Assembles replication for one database: the libp2p network and all services that use it. The
 * entry point is {@link io.defradb.replication.service.PeerServices}.
 */
@NullMarked
package io.defradb.replication.service;

import org.jspecify.annotations.NullMarked;
