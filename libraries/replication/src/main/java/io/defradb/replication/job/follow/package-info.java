/**
 * Follows the changes of a peer by the pull protocol, without a thread of its own. The sync of an
 * embedded database and the links of a fleet use it. The entry point is {@link
 * io.defradb.replication.job.follow.LogFollower}.
 */
@NullMarked
package io.defradb.replication.job.follow;

import org.jspecify.annotations.NullMarked;
