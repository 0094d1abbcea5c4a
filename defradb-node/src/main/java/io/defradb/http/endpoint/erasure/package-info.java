/**
 * The HTTP endpoints that erase documents from all nodes. The entry point is {@link
 * io.defradb.http.endpoint.erasure.ErasureEndpoints}.
 */
@NullMarked
package io.defradb.http.endpoint.erasure;

import org.jspecify.annotations.NullMarked;
