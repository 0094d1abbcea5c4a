/**
 * The endpoints of the node's HTTP API, with one package per resource and one class per operation.
 * Each resource's {@code <Noun>Endpoints} lists its endpoints. They translate between HTTP and the
 * packages below, and decide nothing themselves.
 */
@NullMarked
package io.defradb.http.endpoint;

import org.jspecify.annotations.NullMarked;
