package io.defradb.benchmarks.compare;

/**
 * One side of a relation between two collections in a randomly generated schema for differential
 * testing of two nodes.
 *
 * @param target name of the other type
 * @param isMany whether this side is a list
 * @param isPrimary whether documents of this side store the key of the other side
 */
record Link(String name, String target, boolean isMany, boolean isPrimary, String directives) {}
