/**
 * TLS support for the HTTP server: reads certificates and keys in their common formats, and reloads
 * them after a renewal.
 *
 * <p>{@link io.defradb.http.tls.TlsContext} holds the certificate of new connections and creates
 * the first handler of each. This package does not depend on the protocol inside the connection.
 */
@NullMarked
package io.defradb.http.tls;

import org.jspecify.annotations.NullMarked;
