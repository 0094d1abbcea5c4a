/**
 * The threads of the HTTP server: event loops, the bounded {@link
 * io.defradb.http.scheduling.WorkerPool}, and the time slices of long queries.
 */
@NullMarked
package io.defradb.http.scheduling;

import org.jspecify.annotations.NullMarked;
