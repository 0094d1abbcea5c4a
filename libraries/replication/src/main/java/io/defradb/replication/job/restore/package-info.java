/**
 * Gets back the commits that a node has made and no longer has, and makes its later writes win
 * against them. It fetches only documents that this node, or a device that it replaces, has written
 * or delivered.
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
 *       devices, so {@code MemberWrites} finds the commits that they return in its own log. It also
 *       finds the commits of a copy of a device, which the device's check has fetched.
 *   <li><b>Fetch them.</b> {@code CommitReturn} does that, and reports a commit that does not
 *       return. Under a size limit, {@code RecoveryRoom} leaves out the oldest documents, a summary
 *       replaces a long history, and {@code PacedFetch} waits for retention.
 *   <li><b>Judge the later writes.</b> {@code DisplacedWrites} finds them, {@code WriteFate} says
 *       whether to keep the value, write it again or report it, and {@code LostWrites} does that.
 *       {@code ReturnedDeletions}, {@code ReplacedWrites} and {@code OneWayLosses} report the
 *       writes that cannot be repeated.
 * </ol>
 *
 * <p><b>Local writes are accepted throughout.</b> Pushes wait for up to three seconds. The node's
 * own checks, and the eviction of a document whose write may have to be repeated, wait while a
 * target has not been asked, or while its commits are being fetched. That wait has no time limit. A
 * check waits only for its own peer. An eviction waits for every target that the node pushes to,
 * but only if this node has changed the document since its start, and no keeper has promised to
 * keep it.
 *
 * <p><b>The recovery of the node ends with that of any target,</b> because another target may be
 * away for good. The other targets are still asked, and their commits are fetched and judged, but
 * no eviction waits for a target that is added later. A target that cannot list ends it with the
 * first batch of its search, because a search can never prove that it has found everything. The
 * search itself continues at each poll.
 *
 * <p><b>A replacing device differs from a restored device in its list.</b> An operator gives it the
 * name of a revoked device, and the hub then also lists that predecessor's changes of keyed
 * documents. A restored device gets its own commits since its copy.
 *
 * <p><b>After a kill, the work is repeated.</b> The phases are in memory. {@code RecoveryRecords}
 * has the positions, and a position in a target's log passes a commit only after it has been
 * judged, or left out on purpose: it is evicted or summarized, or would become public. A commit
 * that was fetched before the kill is therefore listed and judged again. A write of the earlier run
 * may then be reported instead of written again, because its order is no longer certain.
 *
 * <p>No status shows the progress. The log names the number of fetched documents, and these
 * notices, which {@code defradb fleet status} shows, report what could not be repaired:
 *
 * <ul>
 *   <li>{@code DELETED_ID}, {@code DELETED_DOCUMENT} and {@code REPLACED_DEVICE} are losses. They
 *       end when their cause is gone, or when an operator acknowledges them.
 *   <li>{@code LOST_COMMIT}, {@code LOST_WRITE} and {@code KEY_UNCHECKED} end a day after their
 *       last document. If a hub's {@code LOST_WRITE} names a displaced field, it also ends with a
 *       new write of that field, which is its {@code Cure}.
 *   <li>{@code KEY_FORGOTTEN} stays until an operator acknowledges it.
 * </ul>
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
 *       another node than its author, and <i>delivered</i> by the node that has pushed it there.
 *   <li>A <i>fleet</i> consists of <i>members</i>, which are hubs and devices. A <i>flow</i>
 *       selects the documents that a device sends or receives, and a <i>departure</i> is a change
 *       that takes a document out of a flow. A <i>check</i> compares the heads of two members.
 *   <li>A restored hub does not ask its devices. They notice that its log lacks a position that it
 *       had confirmed, and push their commits again. Their checks also return the hub's own
 *       commits.
 *   <li>A declared <i>key</i> determines a DocID. A key that is created again starts a second
 *       history of the same document. Encryption keys are unrelated. With the policy
 *       <i>write-once</i>, the operator promises that no key is written again.
 *   <li>An <i>eviction</i> removes a document from this node, and leaves a <i>marker</i> with its
 *       heads until that expires. A <i>cut</i> removes old commits, for which a <i>summary</i> then
 *       stands. A <i>truncation</i> removes all documents of a collection, without markers, and a
 *       <i>drop</i> also removes its type. A <i>keeper</i> is a peer that confirms a document
 *       before its eviction.
 *   <li>The <i>feed</i> is the node's log as its consumers see it. The restore of a backup
 *       <i>renews</i> it, that is, gives it a new ID.
 *   <li>To <i>report</i> a write is to store a {@code Notice}. The status of the fleet shows it. So
 *       does the node's <i>account</i>, which lists its pending, withheld and lost writes, or else
 *       its list of problems.
 * </ul>
 */
@NullMarked
package io.defradb.replication.job.restore;

import org.jspecify.annotations.NullMarked;
