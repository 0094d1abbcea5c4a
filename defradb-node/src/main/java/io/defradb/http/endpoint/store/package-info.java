/**
 * The HTTP endpoints that maintain the store of a running node, listed by {@code StoreEndpoints}.
 */
@NullMarked
package io.defradb.http.endpoint.store;

import org.jspecify.annotations.NullMarked;
