/**
 * HTTP endpoints that ingest batches of records from external sources such as Kafka exactly once,
 * and manage the offsets stored for them. Clients that write offline have an endpoint of their own.
 * See {@code docs/reference/ingest.md}.
 */
@NullMarked
package io.defradb.http.endpoint.ingest;

import org.jspecify.annotations.NullMarked;
