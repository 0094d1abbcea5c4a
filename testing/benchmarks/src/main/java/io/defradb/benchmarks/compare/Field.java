package io.defradb.benchmarks.compare;

/**
 * A value field, as opposed to a relation, in a randomly generated collection schema for
 * differential testing of two nodes.
 *
 * @param isCounter whether changes are added to it
 * @param directives text after the type in SDL
 */
record Field(String name, Kind kind, boolean isCounter, String directives) {}
