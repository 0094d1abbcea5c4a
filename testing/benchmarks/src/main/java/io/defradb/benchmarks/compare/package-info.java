/**
 * A differential fuzzer that sends the same random requests to two nodes and prints the
 * differences. It covers schemas, documents, mutations, filters, orders, groups, aggregates,
 * relations, commits, explanations and invalid requests. It works with any two commands that start
 * a node with DefraDB's HTTP API. The entry point is {@link
 * io.defradb.benchmarks.compare.NodeComparison}.
 */
@NullMarked
package io.defradb.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
