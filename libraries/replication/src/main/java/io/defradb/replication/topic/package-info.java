/**
 * Replication over pub/sub topics of collections and documents: this node's subscriptions, the
 * announcement of its commits, and requests with responses. Delivery by {@code
 * libp2p.protocol.gossipsub} is best effort; replicators provide reliable delivery.
 */
@NullMarked
package io.defradb.replication.topic;

import org.jspecify.annotations.NullMarked;
