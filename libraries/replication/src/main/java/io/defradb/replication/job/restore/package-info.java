/**
 * Gets back the commits that a node has made and no longer has, and makes its later writes win
 * against them. Must not fetch other commits than those that it has written or delivered.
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
 *
 * <p>The package relies on these rules and terms:
 *
 * <ul>
 *   <li>Of two concurrent values of a field, the value with the longer history wins, which is the
 *       <i>higher</i> commit. A deletion wins against all values, and cannot be undone.
 *   <li>The same change of the same parents is the same commit. A write can therefore <i>equal</i>
 *       a lost commit, whose lost successors then replace it without a conflict.
 *   <li>A <i>target</i> is a peer to which this node pushes. The targets of a device are its hubs,
 *       and those of a hub are the other hubs. A commit is <i>relayed</i> if the target has it from
 *       another node than its author.
 *   <li>A restored hub needs no search. Its members notice that its log lacks a position that it
 *       had confirmed, and push their commits again. Their checks also return the hub's own
 *       commits.
 *   <li>A declared <i>key</i> determines a DocID. A key that is created again starts a second
 *       history of the same document. Encryption keys are unrelated.
 *   <li>An <i>eviction</i> removes a document from this node, and leaves a <i>marker</i> with its
 *       heads until that expires. A <i>cut</i> removes old commits, for which a <i>summary</i> then
 *       stands. A <i>truncation</i> removes all documents of a collection, without markers.
 *   <li>To <i>report</i> a write is to store a {@code Notice}. The node's account and the status of
 *       its fleet show it, and the notice states when it ends.
 * </ul>
 */
@NullMarked
package io.defradb.replication.job.restore;

import org.jspecify.annotations.NullMarked;
