/**
 * HTTP endpoints by which a connector compares the logs of hubs that replicate to each other, and
 * translates positions between them. {@link io.defradb.http.endpoint.hub.HubEndpoints} lists them.
 */
@NullMarked
package io.defradb.http.endpoint.hub;

import org.jspecify.annotations.NullMarked;
