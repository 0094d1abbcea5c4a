/**
 * Decides when this node asks a peer what it has. Other jobs know how to ask a {@link
 * io.defradb.replication.job.reconcile.Question}, and how to repair what they find. They report
 * each {@link io.defradb.replication.job.reconcile.Occasion} to {@link
 * io.defradb.replication.job.reconcile.Reconcilers}, and have no timers of their own. {@code
 * Timing} has the rules as pure functions.
 *
 * <p>Two requests are steps of opening a link instead: the search of {@code job.restore} for this
 * node's lost commits, and a fleet's check of the commits that another hub has acknowledged.
 */
@NullMarked
package io.defradb.replication.job.reconcile;

import org.jspecify.annotations.NullMarked;
