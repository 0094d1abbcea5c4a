/**
 * Decides what each peer may read and write. {@link PeerView} decides what a peer may see, and
 * {@link Admission} which of its commits may enter. Must not depend on a protocol or a job.
 */
@NullMarked
package io.defradb.replication.gate;

import org.jspecify.annotations.NullMarked;
