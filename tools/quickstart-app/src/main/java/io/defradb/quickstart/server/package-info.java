/**
 * Starts, queries and stops a Kafka broker, a Connect worker and DefraDB nodes as local child
 * processes. Used by the quickstart and by the system tests. Independent of the transferred data.
 */
@NullMarked
package io.defradb.quickstart.server;

import org.jspecify.annotations.NullMarked;
