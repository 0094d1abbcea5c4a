/**
 * Routes a received request, checks access, runs its endpoint and records the outcome. The entry
 * point is {@link io.defradb.http.dispatch.RequestExecution}.
 */
@NullMarked
package io.defradb.http.dispatch;

import org.jspecify.annotations.NullMarked;
