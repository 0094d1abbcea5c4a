/**
 * Informs subscribers of this node's commits: by gossip, and by pushes to the subscribers that have
 * missed it. The entry points are {@link CommitAnnouncer} and {@link SubscriberCatchUp}.
 */
@NullMarked
package io.defradb.replication.job.announce;

import org.jspecify.annotations.NullMarked;
