/**
 * Decides what each peer may read and write. {@link io.defradb.replication.gate.Admission} decides
 * which commits may enter. This package must not depend on a protocol or a job.
 */
@NullMarked
package io.defradb.replication.gate;

import org.jspecify.annotations.NullMarked;
