/**
 * Pushes many commits per message to Java nodes, on one long-lived stream. The entry points are
 * {@link BatchSender} and {@link BatchServer}. A commit that a batch does not deliver is left to
 * the gRPC call, which reports the reason.
 */
@NullMarked
package io.defradb.replication.protocol.batch;

import org.jspecify.annotations.NullMarked;
