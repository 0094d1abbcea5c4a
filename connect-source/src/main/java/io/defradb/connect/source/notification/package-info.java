/**
 * Status notifications from a running Kafka source connector to its operators, such as snapshot
 * progress, with Debezium's names and formats. Entry point: {@link
 * io.defradb.connect.source.notification.Notifications}. The package does not use the node.
 */
@NullMarked
package io.defradb.connect.source.notification;

import org.jspecify.annotations.NullMarked;
