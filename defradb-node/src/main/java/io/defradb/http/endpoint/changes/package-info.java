/**
 * HTTP endpoints that serve the node's change feed: its entries, snapshots of documents, and the
 * registration of consumers. See {@code docs/reference/changes.md}.
 */
@NullMarked
package io.defradb.http.endpoint.changes;

import org.jspecify.annotations.NullMarked;
