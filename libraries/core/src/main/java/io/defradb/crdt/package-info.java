/**
 * The CRDT types of documents and fields, their merge rules, and the deltas that commit blocks
 * carry.
 */
@NullMarked
package io.defradb.crdt;

import org.jspecify.annotations.NullMarked;
