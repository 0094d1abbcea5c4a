/**
 * Carries commits, requests and responses on pub/sub topics, and stores this node's subscriptions.
 * The entry points are {@link SubscribedTopics} and {@link RequestReplyTopics}. Delivery by gossip
 * is best effort; replicators provide reliable delivery.
 */
@NullMarked
package io.defradb.replication.protocol.topic;

import org.jspecify.annotations.NullMarked;
