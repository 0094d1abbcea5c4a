/**
 * Finds the peers that have not admitted this node. The entry point is {@link
 * io.defradb.replication.job.admission.PeerRefusals}.
 */
@NullMarked
package io.defradb.replication.job.admission;

import org.jspecify.annotations.NullMarked;
