/**
 * HTTP endpoints for operating the node itself: health check, identity, purge, debug dump, metrics
 * and the OpenAPI document.
 */
@NullMarked
package io.defradb.http.endpoint.node;

import org.jspecify.annotations.NullMarked;
