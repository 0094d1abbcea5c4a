/**
 * HTTP endpoints for retention policies, truncation and the storage report. {@link
 * io.defradb.http.endpoint.retention.RetentionEndpoints} lists them.
 */
@NullMarked
package io.defradb.http.endpoint.retention;

import org.jspecify.annotations.NullMarked;
