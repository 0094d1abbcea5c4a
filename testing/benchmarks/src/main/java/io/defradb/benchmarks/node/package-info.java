/**
 * Benchmarks of whole database nodes over HTTP: startup, memory, disk usage, writes, change feed
 * and reads. It works with any command that starts a node with DefraDB's HTTP API; two commands are
 * measured in turn and compared. The entry point is {@link
 * io.defradb.benchmarks.node.NodeBenchmark}.
 */
@NullMarked
package io.defradb.benchmarks.node;

import org.jspecify.annotations.NullMarked;
