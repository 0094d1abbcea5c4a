/**
 * Finds, encodes and logs the reasons why a node does not show what a peer has sent to it. The
 * entry point is {@link io.defradb.replication.gate.problem.CommitProblems}. Must not fetch, merge
 * or push commits.
 */
@NullMarked
package io.defradb.replication.gate.problem;

import org.jspecify.annotations.NullMarked;
