/**
 * The node's HTTP server, based on Netty: routing, authentication, client transactions selected by
 * a header, and streamed responses.
 *
 * <p>An {@link io.defradb.http.Endpoint} is one operation of the API. It holds its path, parameters
 * and OpenAPI text ({@link io.defradb.http.Operation}) and turns an {@link
 * io.defradb.http.HttpCall} into an {@link io.defradb.http.Response} on a bounded worker. Event
 * loops transfer bytes, and run a request only if it is that of their only connection. The
 * endpoints themselves are in {@code http.endpoint.<noun>}; this package does not depend on them,
 * nor on storage, blocks or libp2p. No public signature contains a Netty type.
 */
@NullMarked
package io.defradb.http;

import org.jspecify.annotations.NullMarked;
