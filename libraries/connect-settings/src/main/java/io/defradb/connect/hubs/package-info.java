/**
 * The failover of both Kafka connectors between hubs that replicate to each other: {@link
 * io.defradb.connect.hubs.HubGroup} knows which hubs respond, and {@link
 * io.defradb.connect.hubs.LogComparison} which commits of one hub another hub has. It depends on
 * neither connector.
 */
@NullMarked
package io.defradb.connect.hubs;

import org.jspecify.annotations.NullMarked;
