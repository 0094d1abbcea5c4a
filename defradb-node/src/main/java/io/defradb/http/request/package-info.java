/**
 * A request as it is read from a connection, before routing. The entry point is {@link
 * io.defradb.http.request.ReceivedRequest}.
 */
@NullMarked
package io.defradb.http.request;

import org.jspecify.annotations.NullMarked;
