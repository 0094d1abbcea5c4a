/**
 * Lists the changed documents that a peer may see, for the pull protocol. {@link
 * io.defradb.replication.gate.changes.ChangeReader} is the entry point.
 */
@NullMarked
package io.defradb.replication.gate.changes;

import org.jspecify.annotations.NullMarked;
