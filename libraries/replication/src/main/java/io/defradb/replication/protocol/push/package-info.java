/**
 * Sends commits to peers, and fetches and merges the commits that peers send. {@link
 * PushLogReceiver} is the entry point for commits that arrive by call or by gossip: it fetches what
 * is below them and merges them. {@link PushLogSender} pushes commits. Must not decide which
 * commits are sent to which peer.
 */
@NullMarked
package io.defradb.replication.protocol.push;

import org.jspecify.annotations.NullMarked;
