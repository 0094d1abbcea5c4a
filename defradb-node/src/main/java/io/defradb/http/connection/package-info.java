/**
 * Accepts HTTP connections with Netty, enforces their limits, reads requests and writes responses.
 * The entry point is {@link io.defradb.http.connection.HttpServer}.
 */
@NullMarked
package io.defradb.http.connection;

import org.jspecify.annotations.NullMarked;
