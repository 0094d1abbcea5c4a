/**
 * HTTP endpoints that open, commit and discard database transactions that span several requests.
 */
@NullMarked
package io.defradb.http.endpoint.tx;

import org.jspecify.annotations.NullMarked;
