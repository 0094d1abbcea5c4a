/**
 * The Kafka Connect sink connector: converts Kafka records to document writes and sends them to the
 * HTTP ingest endpoint of a DefraDB node. Connect loads the connector and the task. The package
 * must not depend on the node's code, only on its HTTP API through the client.
 */
@NullMarked
package io.defradb.connect.sink;

import org.jspecify.annotations.NullMarked;
