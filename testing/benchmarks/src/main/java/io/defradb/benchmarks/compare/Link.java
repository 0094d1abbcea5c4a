package io.defradb.benchmarks.compare;

/**
 * Describes a relation field, which points to another collection, in the random GraphQL schema of a
 * differential test that compares two database nodes.
 *
 * @param target name of the other type
 * @param isMany whether this side is a list
 * @param isPrimary whether documents of this side store the key of the other side
 */
record Link(String name, String target, boolean isMany, boolean isPrimary, String directives) {}
