/**
 * Gets back the commits that a node has made and no longer has, and makes its later writes win
 * against them. Must not fetch what other nodes have written.
 *
 * <p>A node loses its commits by a restore, a truncation, a drop or the expiry of markers, and a
 * new device lacks those of the device that it replaces. If it then writes such a document, its
 * commit is lower than the earlier commits, and loses against them although it is the later write.
 *
 * <p>Recovery has three steps:
 *
 * <ol>
 *   <li><b>Find the earlier commits.</b> After every start, {@code CommitRecovery} has a {@code
 *       TargetRecovery} ask each target of a replicator. {@code RecoveryState} decides when. {@code
 *       TruncatedHistories} asks about the keys that were created again. A hub cannot ask its
 *       devices, so {@code MemberWrites} finds the commits that they return in its own log.
 *   <li><b>Fetch them.</b> {@code CommitReturn} does that, and reports a commit that does not
 *       return.
 *   <li><b>Judge the later writes.</b> {@code DisplacedWrites} finds them, {@code WriteFate} says
 *       whether to keep the value, write it again or report it, and {@code LostWrites} does that.
 *       {@code ReturnedDeletions}, {@code ReplacedWrites} and {@code InheritedLosses} report the
 *       writes that cannot be repeated.
 * </ol>
 *
 * <p>{@code RecoveryRecords} has everything that these classes store.
 */
@NullMarked
package io.defradb.replication.job.restore;

import org.jspecify.annotations.NullMarked;
