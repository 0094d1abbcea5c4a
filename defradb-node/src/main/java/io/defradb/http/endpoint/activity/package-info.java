/**
 * The HTTP endpoints that list and cancel open transactions and running requests. {@link
 * io.defradb.http.endpoint.activity.ActivityEndpoints} lists them.
 */
@NullMarked
package io.defradb.http.endpoint.activity;

import org.jspecify.annotations.NullMarked;
