/**
 * The Kafka Connect source connector: publishes a DefraDB node's commits as change events. Connect
 * loads the connector and the task. The package must not depend on the node's code, only on its
 * HTTP API through the client.
 */
@NullMarked
package io.defradb.connect.source;

import org.jspecify.annotations.NullMarked;
